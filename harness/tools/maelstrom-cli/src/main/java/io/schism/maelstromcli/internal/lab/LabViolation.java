package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.checkers.spi.raft.SequenceDiagram;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds the results of the rules that only the lab checks. */
final class LabViolation {
    private LabViolation() {}

    /** Returns the violation of a safety rule, which the last event completes. */
    static CheckResult of(RaftRule rule, String what, List<RaftEvent> events) {
        long time = events.get(events.size() - 1).time();
        String message = what + ", at " + Formats.timestamp(time) + ".";
        return of(
                rule.id(),
                Anomaly.of(rule.id()),
                "Raft rule " + rule.id() + " broken",
                message,
                rule.describe(),
                events,
                time);
    }

    static CheckResult of(
            String checker,
            Anomaly anomaly,
            String label,
            String sentence,
            String statement,
            List<RaftEvent> events,
            long time) {
        List<SequenceDiagram.Step> steps = events.stream()
                .sorted(Comparator.comparingLong(RaftEvent::time))
                .map(SequenceDiagram.Step::of)
                .toList();
        String message = label + ": " + sentence;
        String explanation =
                statement + steps.stream().map(step -> "\n" + step.describe()).collect(Collectors.joining());
        Evidence evidence = new Evidence(
                anomaly,
                message,
                explanation,
                List.of(),
                new Evidence.Label(label),
                steps.isEmpty() ? null : SequenceDiagram.svg(steps));
        return CheckResult.invalid(checker, message, Map.of(), List.of(evidence.withTime(time)))
                .withDetails(new CheckResult.FirstViolation(time));
    }
}
