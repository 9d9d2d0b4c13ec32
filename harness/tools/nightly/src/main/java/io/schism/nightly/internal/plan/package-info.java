/** Resolves a {@link Matrix} into targets, and chooses the sequence of runs. Start at {@link StoredPlan}. */
@NullMarked
package io.schism.nightly.internal.plan;

import org.jspecify.annotations.NullMarked;
