/**
 * Which heartbeat and election timeout? {@link io.schism.harness.timeouts.LostLeaders} takes a real cluster's leader away again and again and measures
 * how long nobody can write. {@link io.schism.harness.timeouts.Check} judges one setting by that, {@link io.schism.harness.timeouts.Tuning} finds the best.
 */
@NullMarked
package io.schism.harness.timeouts;

import org.jspecify.annotations.NullMarked;
