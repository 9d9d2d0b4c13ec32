/**
 * Checks that an adapter, the {@link io.schism.harness.system.Database} of a system, behaves as the harness assumes.
 * Start at {@link io.schism.harness.contract.Contract}.
 */
@NullMarked
package io.schism.harness.contract;

import org.jspecify.annotations.NullMarked;
