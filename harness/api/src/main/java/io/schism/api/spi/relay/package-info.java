/** Forwarding of TCP connections outside the network of an environment. */
@NullMarked
package io.schism.api.spi.relay;

import org.jspecify.annotations.NullMarked;
