package io.schism.explore.internal.compare;

import io.schism.api.spi.process.CrashReport;
import io.schism.base.spi.text.Formats;
import io.schism.explore.internal.compare.Behavior.Variable;
import io.schism.explore.internal.compare.StepComparison.Reaction;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.log.NodeActivity;
import io.schism.lockstep.spi.engine.log.NodeActivity.Aspect;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.results.spi.comparison.SideBySide;
import io.schism.results.spi.comparison.SideBySide.StepRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/** An episode of the tested build beside its replay on the reference. Immutable. */
public final class EpisodeComparison {
    /** How many equal steps precede the first difference in a {@link SideBySide}. */
    private static final int CONTEXT_STEPS = 3;

    /** How many outputs of one step are shown. {@code heal} has hundreds. */
    private static final int MAX_OUTPUTS = 6;

    private final Episode episode;
    private final Reference.ReferenceReplay replay;
    private final Behavior ofBuild;
    private final Behavior ofReference;
    private final List<StepComparison> steps = new ArrayList<>();
    private final ResponseComparison responses;

    EpisodeComparison(Episode episode, Reference.ReferenceReplay replay) {
        this.episode = episode;
        this.replay = replay;
        ofBuild = new Behavior(episode, number -> number);
        ofReference = new Behavior(replay.episode(), replay.script()::originOf);
        Map<Variable, String> buildState = new HashMap<>();
        Map<Variable, String> referenceState = new HashMap<>();
        for (int number = 0; number <= episode.lines().size(); number++) {
            Set<Variable> differing = ofBuild.advance(number, buildState);
            differing.addAll(ofReference.advance(number, referenceState));
            differing.removeIf(variable -> Objects.equals(buildState.get(variable), referenceState.get(variable)));
            steps.add(new StepComparison(
                    number,
                    new Reaction(ofBuild.outputsIn(number, ofReference), select(buildState, differing)),
                    new Reaction(ofReference.outputsIn(number, ofBuild), select(referenceState, differing))));
        }
        responses = new ResponseComparison(
                episode, replay, steps.stream().map(this::alignmentOf).toList());
    }

    /** Replays an episode on an open reference. */
    public static EpisodeComparison of(Episode episode, Reference reference) throws IOException {
        return reference.compare(episode);
    }

    /** Returns the comparison of what the clients have received. */
    public ResponseComparison responses() {
        return responses;
    }

    /** Returns whether nothing differs before the first response that does. */
    public boolean startsWithResponse() {
        return responses.differences().stream()
                .limit(1)
                .anyMatch(first -> firstDifference().stream().allMatch(step -> step.number() >= first.step()));
    }

    private ResponseComparison.Alignment alignmentOf(StepComparison step) {
        int number = step.number();
        return new ResponseComparison.Alignment(
                isUnstuck(number)
                        && replay.script().applied(number)
                        && ofBuild.agrees(ofReference, number, Aspect.INJECTED),
                isComparable(number),
                step.build().state().isEmpty()
                        && ofBuild.agrees(ofReference, number, Aspect.FILE)
                        && ofBuild.messagesIn(number).equals(ofReference.messagesIn(number)),
                ofBuild.agrees(ofReference, number, Aspect.SITUATION));
    }

    private static Map<Variable, String> select(Map<Variable, String> state, Set<Variable> variables) {
        Map<Variable, String> values = new LinkedHashMap<>();
        variables.forEach(variable -> values.put(variable, state.getOrDefault(variable, "none")));
        return values;
    }

    /** Returns the first step that differs, unless the builds have received different inputs by then. */
    Optional<StepComparison> firstDifference() {
        return steps.stream()
                .takeWhile(step -> isComparable(step.number()))
                .filter(StepComparison::differs)
                .findFirst();
    }

    /** Returns whether the builds have received the same inputs in all steps. */
    boolean isComplete() {
        return steps.stream().allMatch(step -> isComparable(step.number()));
    }

    /**
     * A thread that parks or waits for a lock elsewhere gives another interleaving, as after adding a synchronized
     * getter to a log statement. The outputs of a stuck step are incomplete.
     */
    private boolean isComparable(int step) {
        return isUnstuck(step)
                && ofBuild.agrees(ofReference, step, Aspect.SCHEDULING)
                && replay.episode().parkedLike(episode, step);
    }

    private boolean isUnstuck(int step) {
        return Stream.of(episode, replay.episode())
                .flatMap(played -> played.stuck().stream())
                .allMatch(stuck -> step < stuck.step());
    }

    /**
     * Returns both builds' reactions up to a step.
     *
     * @param settings the settings to show
     */
    public SideBySide sideBySide(int lastStep, Map<String, String> settings) {
        List<Occurrence> violations = episode.violations();
        List<StepRow> rows = steps.stream()
                .limit(lastStep + 1L)
                .map(step -> rowOf(step, violations))
                .toList();
        int first = rows.stream()
                .filter(StepRow::differs)
                .mapToInt(StepRow::number)
                .findFirst()
                .orElse(lastStep);
        List<String> injected = rows.stream()
                .flatMap(row -> ofBuild.in(row.number(), Aspect.INJECTED).keySet().stream()
                        .map(error -> (row.number() == 0 ? "setup" : "step " + row.number()) + ": " + error))
                .toList();
        int from = first == 0 ? 0 : Math.max(1, first - CONTEXT_STEPS);
        return new SideBySide(describe(episode.shape()), settings, injected, rows.subList(from, rows.size()));
    }

    private StepRow rowOf(StepComparison step, List<Occurrence> violations) {
        int number = step.number();
        boolean applied = replay.script().applied(number);
        return new StepRow(
                number,
                number == 0 ? "setup" : episode.lines().get(number - 1).step().toString(),
                withResponses(
                        number, ResponseDifference::build, linesOf(number, step.build(), step.reference(), violations)),
                applied
                        ? withResponses(
                                number,
                                ResponseDifference::reference,
                                linesOf(number, step.reference(), step.build(), replay.violations()))
                        : List.of("the step does not apply"));
    }

    /** Puts the responses that differ first, because the other lines may be abridged, or lack their details. */
    private List<String> withResponses(
            int number, Function<ResponseDifference, Responses.Received> side, List<String> lines) {
        Stream<String> received = responses.differences().stream()
                .filter(difference -> difference.step() == number)
                .map(difference -> "RESPONSE to step " + difference.request().step() + ": " + difference.show(side))
                .distinct();
        return Stream.concat(received, lines.stream()).toList();
    }

    private static List<String> linesOf(int number, Reaction own, Reaction other, List<Occurrence> violations) {
        List<String> lines = new ArrayList<>();
        if (Math.max(own.outputs().size(), other.outputs().size()) <= MAX_OUTPUTS) {
            lines.addAll(new TreeSet<>(own.outputs().keySet()));
        } else {
            own.outputsMissingFrom(other).stream()
                    .limit(MAX_OUTPUTS)
                    .map(NodeActivity::describe)
                    .forEach(lines::add);
            if (own.outputs().size() > lines.size()) {
                lines.add("(" + Formats.count(own.outputs().size() - lines.size(), "output") + " not shown)");
            }
        }
        Map<String, String> states = new LinkedHashMap<>();
        own.state()
                .forEach((variable, value) ->
                        states.merge(variable.owner(), " " + variable.name() + "=" + value, String::concat));
        states.forEach((owner, values) -> lines.add(owner + values));
        violations.stream()
                .filter(violation -> violation.step() == number)
                .forEach(violation -> lines.add("VIOLATION: " + violation.anomaly()));
        return lines.stream().map(CrashReport::printable).toList();
    }

    private static String describe(ClusterShape shape) {
        return Formats.count(shape.voters(), "voter")
                + (shape.learners() == 0 ? "" : ", " + Formats.count(shape.learners(), "learner"))
                + ", workload " + shape.kind().workload().id()
                + (shape.kind().sharedClock() ? ", one clock" : "");
    }
}
