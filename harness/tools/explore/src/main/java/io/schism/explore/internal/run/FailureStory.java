package io.schism.explore.internal.run;

import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.spi.Formats;
import io.schism.explore.internal.engine.Episode;
import io.schism.explore.internal.schedule.ClusterShape;
import io.schism.results.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A failure, told in steps.
 *
 * @param violation what went wrong, in one sentence
 * @param rule the statement and source of the broken rule, if the failure is one
 * @param events the sentences that lead up to it
 */
public record FailureStory(String violation, Optional<String> rule, List<String> events) {
    private static final int MAX_EVENTS = 8;

    /** Checkers state times, whose whole seconds are steps here. */
    private static final Pattern TIME = Pattern.compile("at ([\\d,]+)\\.\\d+ s");

    static FailureStory of(Episode episode, Failure failure) {
        ClusterShape shape = episode.shape();
        List<String> events = new ArrayList<>();
        events.add("n1 led " + Formats.count(shape.voters(), "voter")
                + (shape.learners() == 0 ? "" : " and " + Formats.count(shape.learners(), "learner")) + ".");
        int last = episode.stepOf(failure);
        List<Episode.Milestone> before = episode.milestones().stream()
                .filter(milestone -> milestone.step() <= last)
                .toList();
        if (before.size() > MAX_EVENTS) {
            events.add("(" + Formats.count(before.size() - MAX_EVENTS, "earlier event") + " omitted.)");
        }
        before.subList(Math.max(0, before.size() - MAX_EVENTS), before.size())
                .forEach(milestone -> events.add("In step " + milestone.step() + ", " + milestone.clause() + "."));
        return new FailureStory(
                inSteps(failure.message()),
                Stream.of(RaftRule.values())
                        .filter(rule -> rule.id().equals(failure.anomaly()))
                        .map(RaftRule::describe)
                        .findFirst(),
                events);
    }

    /** Replaces the times in a checker's message with the numbers of their steps. */
    public static String inSteps(String message) {
        return TIME.matcher(message).replaceAll("in step $1");
    }
}
