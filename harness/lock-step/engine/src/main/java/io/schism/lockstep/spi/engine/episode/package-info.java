/** Runs one episode: its setup, steps, settling, healing and checks. {@code Stepper} tells them in call order. */
@NullMarked
package io.schism.lockstep.spi.engine.episode;

import org.jspecify.annotations.NullMarked;
