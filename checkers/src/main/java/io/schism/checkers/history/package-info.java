/**
 * Recorded histories. {@link io.schism.checkers.history.Operation} is one event,
 * {@link io.schism.checkers.history.History} pairs invocations with completions,
 * {@link io.schism.checkers.history.HistoryReader} reads several file formats, and
 * {@link io.schism.checkers.history.OperationJson} converts their values to and from JSON.
 */
@NullMarked
package io.schism.checkers.history;

import org.jspecify.annotations.NullMarked;
