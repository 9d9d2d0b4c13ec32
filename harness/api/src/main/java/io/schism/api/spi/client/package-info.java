/** Runs workloads against a user's own client. */
@NullMarked
package io.schism.api.spi.client;

import org.jspecify.annotations.NullMarked;
