/**
 * Compares the <em>tested build</em> with a <em>reference</em>, the build without the user's change.
 *
 * <p>{@code BuildComparison} decides which failures are new, {@code Fixes} finds those that the change has removed, and
 * {@code Differences} finds other changes in behavior. They use these terms:
 *
 * <ul>
 *   <li>A <em>violation</em> is an anomaly in one step of an episode. A {@code Hit} holds it with that episode.
 *   <li>A <em>symptom</em> is an anomaly together with the known bug that explains it, if any. Violations with the same
 *       symptom are one failure, a {@code Suspect}.
 *   <li>The reference <em>follows</em> a schedule if it takes every step, parks its threads at the same places, and
 *       does not crash or stall on the way.
 *   <li>A <em>trial</em> is a fresh play on both builds. Trials show a <em>rise</em> if the tested build fails
 *       significantly more often.
 * </ul>
 */
@NullMarked
package io.schism.explore.internal.compare;

import org.jspecify.annotations.NullMarked;
