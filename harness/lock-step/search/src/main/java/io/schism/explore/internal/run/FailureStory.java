package io.schism.explore.internal.run;

import static io.schism.lockstep.spi.engine.ListAccess.elements;
import static io.schism.lockstep.spi.engine.ListAccess.isRead;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.Episode;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.results.spi.report.StepTimes;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A description of a failure that refers to steps instead of times.
 *
 * @param violation what went wrong, in one sentence
 * @param rule the statement and source of the broken rule, if the failure is one
 * @param events the sentences that lead up to it
 */
public record FailureStory(String violation, Optional<String> rule, List<String> events) {
    private static final int MAX_EVENTS = 8;

    static FailureStory of(Hit hit) {
        Episode episode = hit.episode();
        Failure failure = hit.failure();
        ClusterShape shape = episode.shape();
        List<String> events = new ArrayList<>();
        String members = Formats.count(shape.voters(), "voter")
                + (shape.learners() == 0 ? "" : " and " + Formats.count(shape.learners(), "learner"));
        events.add(
                episode.stepOf(failure) == 0 ? "A cluster of " + members + " was forming." : "n1 led " + members + ".");

        List<Episode.Milestone> before = episode.milestones().stream()
                .filter(milestone -> milestone.step() <= hit.step())
                .distinct()
                .toList();
        if (before.size() > MAX_EVENTS) {
            events.add("(" + Formats.count(before.size() - MAX_EVENTS, "earlier event") + " omitted.)");
        }
        before.subList(Math.max(0, before.size() - MAX_EVENTS), before.size())
                .forEach(milestone -> events.add("In step " + milestone.step() + ", " + milestone.clause() + "."));
        return new FailureStory(
                staleRead(episode, failure).orElseGet(() -> StepTimes.inSteps(failure.message())),
                Stream.of(RaftRule.values())
                        .filter(rule -> rule.id().equals(failure.anomaly().id()))
                        .map(RaftRule::describe)
                        .findFirst(),
                events);
    }

    /** Describes a cycle in the history as the stale read that it usually is, if there is one. */
    private static Optional<String> staleRead(Episode episode, Failure failure) {
        if (!failure.checker().equals(Episode.HISTORY_CHECKER.name())) {
            return Optional.empty();
        }
        History history = episode.history();
        List<Operation> completed = history.operations().stream()
                .filter(operation -> operation.type() == Operation.Type.OK)
                .toList();
        for (Operation read : completed) {
            for (Operation earlier : completed) {
                if (isRead(read)
                        && earlier.index() < history.pairOf((int) read.index())
                        && !elements(read).containsAll(elements(earlier))) {
                    return Optional.of("Stale read: %s returned the writes %s in step %s, but %s had %s in step %s."
                            .formatted(
                                    read.node(),
                                    elements(read),
                                    Episode.stepAt(read.time()),
                                    earlier.node(),
                                    isRead(earlier)
                                            ? "returned " + elements(earlier)
                                            : "acknowledged write "
                                                    + elements(earlier).get(0),
                                    Episode.stepAt(earlier.time())));
                }
            }
        }
        return Optional.empty();
    }
}
