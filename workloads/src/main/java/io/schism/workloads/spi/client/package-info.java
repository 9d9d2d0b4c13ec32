/** Capabilities and errors of sessions that only the built-in systems use. */
@NullMarked
package io.schism.workloads.spi.client;

import org.jspecify.annotations.NullMarked;
