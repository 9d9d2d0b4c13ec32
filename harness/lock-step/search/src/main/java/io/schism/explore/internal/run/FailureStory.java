package io.schism.explore.internal.run;

import io.schism.api.spi.application.ApplicationChecker;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.spi.application.UnsyncedFiles;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.results.spi.cluster.FaultsAtViolation;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Opening;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A description of a failure that refers to steps instead of times.
 *
 * @param violation what went wrong, in one line
 * @param rule the statement and source of the broken rule, if the failure is one
 * @param events the sentences that lead up to it, and one about the faults that were active
 */
public record FailureStory(String violation, Optional<String> rule, List<String> events) {
    private static final int MAX_EVENTS = 8;

    /** Returns the opening of a run, whose reason is the violation of its story if it has one. */
    public static Opening opening(Result result, Optional<FailureStory> story) {
        Opening opening = Opening.of(result);
        return story.map(found -> opening.withReason(found.violation())).orElse(opening);
    }

    /** Describes the violation with which the report of an episode starts; empty if the verdict rejects none. */
    static Optional<FailureStory> ofLead(Episode episode, Result result) {
        return result.rejected().stream().findFirst().map(Finding::failure).map(lead -> of(new Hit(episode, lead)));
    }

    static FailureStory of(Hit hit) {
        Episode episode = hit.episode();
        Failure failure = hit.failure();
        ClusterShape shape = episode.shape();
        List<String> events = new ArrayList<>();
        String members = Formats.count(shape.voters(), "voter")
                + (shape.learners() == 0 ? "" : " and " + Formats.count(shape.learners(), "learner"));
        events.add(
                episode.stepOf(failure) == 0 ? "A cluster of " + members + " was forming." : "n1 led " + members + ".");

        List<EpisodeLog.Milestone> before = episode.milestones().stream()
                .filter(milestone -> milestone.step() <= hit.step())
                .distinct()
                .toList();
        if (before.size() > MAX_EVENTS) {
            events.add("(" + Formats.count(before.size() - MAX_EVENTS, "earlier event") + " omitted.)");
        }
        before.subList(Math.max(0, before.size() - MAX_EVENTS), before.size())
                .forEach(milestone -> events.add("In step " + milestone.step() + ", " + milestone.clause() + "."));
        if (episode.stepOf(failure) > 0) {
            events.add(FaultsAtViolation.inStep(
                    episode.steps().stream().map(String::valueOf).toList(), hit.step()));
        }
        return new FailureStory(
                violation(episode, failure),
                Stream.of(RaftRule.values())
                        .filter(rule -> rule.id().equals(failure.anomaly().id()))
                        .map(RaftRule::describe)
                        .findFirst(),
                events);
    }

    private static String violation(Episode episode, Failure failure) {
        String message = failure.message();
        return episode.checker() instanceof ApplicationChecker checker
                        && checker.application().system() instanceof ApplicationProvider system
                ? UnsyncedFiles.hint(system, episode.powerFailures(), failure)
                        .map(hint -> message + (message.endsWith(".") ? " " : ". ") + hint)
                        .orElse(message)
                : message;
    }
}
