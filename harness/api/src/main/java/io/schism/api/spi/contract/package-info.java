/**
 * Checks that an adapter, the {@link io.schism.api.system.Database} of a system, behaves as the harness assumes.
 * Start at {@link io.schism.api.spi.contract.Contract}.
 */
@NullMarked
package io.schism.api.spi.contract;

import org.jspecify.annotations.NullMarked;
