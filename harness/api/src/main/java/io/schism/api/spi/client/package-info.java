/** Adapts users' clients and sequential specifications to workloads. */
@NullMarked
package io.schism.api.spi.client;

import org.jspecify.annotations.NullMarked;
