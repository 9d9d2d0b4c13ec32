package io.schism.harness.lessons;

import io.schism.harness.lessons.Experiment.Outcome;
import io.schism.harness.lessons.Experiment.Simulated;
import io.schism.harness.lessons.Phrases.Phrase;
import io.schism.harness.simulation.ClusterModel;
import io.schism.harness.simulation.Simulation;
import io.schism.harness.simulation.Step;
import io.schism.harness.simulation.Step.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Runs a {@link Simulated} experiment deterministically, in virtual time. */
final class SimulatedElections {
    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration OBSERVATION_TIME = Duration.ofSeconds(12);

    /**
     * The cluster counts as available if it served a client this close to the end of the simulation. Clients write
     * continuously.
     */
    private static final Duration RECENT_WINDOW = Duration.ofSeconds(2);

    private static final int MAX_LINES = 7;
    private static final Set<Kind> DISPLAYED_KINDS = Set.of(Kind.CAMPAIGNS, Kind.LEADS, Kind.STEPS_DOWN);

    private final List<Step> steps = new ArrayList<>();

    static LessonResult of(Simulated experiment) {
        return new SimulatedElections().observe(experiment);
    }

    private LessonResult observe(Simulated experiment) {
        ClusterModel model = ClusterModel.ratis(experiment.nodes(), HEARTBEAT, experiment.electionTimeout())
                .withPreVote(experiment.preVote());
        Simulation simulation = new Simulation(model, 1, steps::add);
        simulation.lead(0);
        simulation.run(WARM_UP);
        steps.clear();
        for (String link : experiment.cut()) {
            simulation.cut(link.charAt(0) - '1', link.charAt(2) - '1');
        }
        simulation.run(OBSERVATION_TIME);
        long end = simulation.time().toNanos();
        boolean available = steps.stream()
                .anyMatch(step -> (step.kind() == Kind.SERVES || step.kind() == Kind.WRITES)
                        && step.nanos() > end - RECENT_WINDOW.toNanos());
        long leaders = steps.stream().filter(step -> step.kind() == Kind.LEADS).count();
        Outcome outcome = leaders > 2
                ? Outcome.MANY_LEADERS
                : !available ? Outcome.UNAVAILABLE : leaders == 0 ? Outcome.SAME_LEADER : Outcome.NEW_LEADER;
        return LessonResult.of(outcome, timeline(leaders));
    }

    private List<Phrase> timeline(long leaders) {
        List<Step> displayedSteps = steps.stream()
                .filter(step -> DISPLAYED_KINDS.contains(step.kind()))
                .toList();
        List<Phrase> timeline = new ArrayList<>();
        for (Step step : displayedSteps.subList(0, Math.min(MAX_LINES, displayedSteps.size()))) {
            timeline.add(Phrase.of(
                    "step." + step.kind().id(), Counterexample.at(step.nanos()), "n" + (step.node() + 1), step.term()));
        }
        if (displayedSteps.size() > MAX_LINES) {
            timeline.add(Phrase.of("step.more", OBSERVATION_TIME.toSeconds(), leaders));
        }
        return timeline;
    }
}
