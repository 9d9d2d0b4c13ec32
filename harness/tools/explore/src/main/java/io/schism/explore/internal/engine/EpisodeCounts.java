package io.schism.explore.internal.engine;

import io.schism.explore.internal.schedule.StepKind;
import java.util.Map;

/**
 * What an {@link Episode} exercised, and which of its checks reached no verdict.
 *
 * @param steps the number of steps of each kind, including those within {@code heal}
 * @param elections the number of elections that produced a leader, after the first
 * @param shutdowns how often an added node shut itself down although its removal was not requested, which is no crash
 * @param unsettled how many checks of progress or lease expiry reached no verdict, for lack of a stable leader
 * @param waived how many steps such as {@link StepKind#ADMINISTER} settled but reached no verdict, because a correct
 *     cluster in that state could have failed them, or the leader changed
 * @param firstRequests how often a kind of request reached a member between a {@linkplain MemberTransitions transition}
 *     and its next message, by IDs such as {@code read-after-restart}
 * @param served how many requests succeeded that a step such as {@link StepKind#SERVE} required
 * @param repeated how many tasks of runbooks and checks of invariants did not pass at their first attempt
 * @param withheld how often a known bug kept a progress notification from being checked for a new watch
 * @param tasksLeft how many tasks of a runbook had not begun when the episode ended in it
 * @param flooded whether it ended early, because a node with an internal error flooded its log
 */
public record EpisodeCounts(
        Map<StepKind, Long> steps,
        int elections,
        int shutdowns,
        int unsettled,
        int waived,
        Map<String, Long> firstRequests,
        int served,
        int repeated,
        int withheld,
        int tasksLeft,
        boolean flooded) {}
