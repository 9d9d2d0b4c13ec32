/** Adapts users' clients to workloads. */
@NullMarked
package io.schism.api.spi.client;

import org.jspecify.annotations.NullMarked;
