/**
 * The live page of a running cluster, for {@code schism play} and {@code test --live}.
 * {@link io.schism.learn.internal.play.Stage} serves it, and {@link io.schism.learn.internal.play.PlayRun} is a run
 * that the page controls.
 */
@NullMarked
package io.schism.learn.internal.play;

import org.jspecify.annotations.NullMarked;
