/**
 * The linearizability checker. {@link io.schism.checkers.linear.Linearizable} checks each key of a history against a
 * {@link io.schism.checkers.model.Model}.
 */
@NullMarked
package io.schism.checkers.linear;

import org.jspecify.annotations.NullMarked;
