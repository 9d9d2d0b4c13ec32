/**
 * Checks that an adapter, the {@link io.schism.api.system.Database} of a system, behaves as the harness assumes.
 * Start at {@link io.schism.contract.spi.Contract}.
 */
@NullMarked
package io.schism.contract.spi;

import org.jspecify.annotations.NullMarked;
