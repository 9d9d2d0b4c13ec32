/**
 * The core fault types. Injecting a {@link io.schism.nemesis.Fault} returns an {@link io.schism.nemesis.Healing}, which
 * heals the fault and reports its measured effect as a {@link io.schism.nemesis.Proof}.
 */
@NullMarked
package io.schism.nemesis;

import org.jspecify.annotations.NullMarked;
