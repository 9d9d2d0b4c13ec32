/**
 * The core fault types. Injecting a {@link io.schism.nemesis.Fault} returns an {@link io.schism.nemesis.ActiveFault},
 * which heals the fault and reports its measured effect as a {@link io.schism.nemesis.Verification}.
 */
@NullMarked
package io.schism.nemesis;

import org.jspecify.annotations.NullMarked;
