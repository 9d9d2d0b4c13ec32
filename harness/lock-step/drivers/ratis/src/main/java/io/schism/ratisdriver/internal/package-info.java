/**
 * Runs Apache Ratis in lock-step, with the built-in key-value store or a user's application. The entry point is
 * {@link io.schism.ratisdriver.internal.RatisDriver}, and each node is an
 * {@link io.schism.ratisdriver.internal.EmbeddedRatis}.
 */
@NullMarked
package io.schism.ratisdriver.internal;

import org.jspecify.annotations.NullMarked;
