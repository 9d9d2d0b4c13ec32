package io.schism.results.internal.timeline;

import io.schism.checkers.Evidence;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.linear.Linearizable.Step;
import io.schism.results.internal.text.OperationText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The partial linearizations that precede a violation, from the details of the linearizability checker's evidence.
 * Immutable.
 *
 * @param failing the index of the invocation that cannot be linearized, or -1 if the checker names none
 * @param paths the possible orders of the preceding calls
 * @param states the possible states when the failing call returned
 */
public record Linearizations(long failing, List<List<Step>> paths, List<String> states) {
    private static final int MAX_PATHS = 8;

    public Linearizations {
        paths = paths.stream()
                .filter(path -> !path.isEmpty())
                .limit(MAX_PATHS)
                .map(List::copyOf)
                .toList();
        states = List.copyOf(states);
    }

    /** Returns the linearizations in a piece of evidence; none if it is from another checker. */
    public static Linearizations of(Evidence evidence) {
        Optional<Linearizable.Proof> proof = evidence.details(Linearizable.Proof.class);
        return new Linearizations(
                evidence.details(Linearizable.FailingCall.class)
                        .map(Linearizable.FailingCall::failingInvocation)
                        .orElse(-1L),
                proof.map(Linearizable.Proof::paths).orElse(List.of()),
                proof.stream()
                        .flatMap(found -> found.lastState().stream())
                        .map(OperationText::value)
                        .toList());
    }

    /** Returns a copy without the possible call orders ({@link #paths}), for timelines too large to show them. */
    public Linearizations withoutPaths() {
        return new Linearizations(failing, List.of(), states);
    }

    /**
     * Returns the data for {@code timeline.js}.
     *
     * @param barOf the index of each call's bar, keyed by invocation index
     */
    Timeline.Orders json(Map<Long, Integer> barOf) {
        return new Timeline.Orders(
                barOf.getOrDefault(failing, -1),
                states,
                paths.stream()
                        .filter(path -> path.stream().allMatch(step -> barOf.containsKey(step.operation())))
                        .map(path -> path.stream()
                                .map(step -> new Timeline.Effect(
                                        barOf.getOrDefault(step.operation(), -1), OperationText.value(step.state())))
                                .toList())
                        .toList());
    }
}
