package io.schism.maelstromcli.internal.lab;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TimeFormat;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.checkers.spi.raft.SequenceDiagram;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A broken rule, and the messages that show it.
 *
 * @param label the words before the sentence, such as {@code No progress}
 * @param statement the rule and its source
 * @param time when the violation was complete, in nanoseconds
 */
public record LabViolation(
        Anomaly anomaly, String label, String sentence, String statement, List<Step> steps, long time) {
    /** Returns a violation that the last event completes. */
    static LabViolation of(String rule, String statement, String what, List<RaftEvent> events) {
        return ofSteps(rule, statement, what, events.stream().map(Step::of).toList());
    }

    static LabViolation of(Finding finding) {
        return ofSteps(finding.rule(), finding.statement(), finding.message(), finding.steps());
    }

    private static LabViolation ofSteps(String rule, String statement, String what, List<Step> steps) {
        long time = steps.getLast().time();
        String sentence = what + ", at " + Formats.timestamp(time) + ".";
        return new LabViolation(Anomaly.of(rule), "Raft rule " + rule + " broken", sentence, statement, steps, time);
    }

    /** Returns a copy that also shows these events, with all steps in the order of their times. */
    LabViolation showing(Stream<? extends RaftEvent> events) {
        List<Step> all = Stream.concat(events.map(Step::of), steps.stream())
                .distinct()
                .sorted(Comparator.comparingLong(Step::time))
                .toList();
        return new LabViolation(anomaly, label, sentence, statement, all, time);
    }

    String reason() {
        return label + ": " + sentence;
    }

    CheckResult result() {
        String explanation = statement
                + steps.stream()
                        .map(step -> "\n" + step.describe(TimeFormat.SECONDS))
                        .collect(Collectors.joining());
        Evidence evidence = new Evidence(
                anomaly,
                reason(),
                explanation,
                List.of(),
                new Evidence.Label(label),
                steps.isEmpty() ? null : SequenceDiagram.svg(steps, TimeFormat.SECONDS));
        return CheckResult.invalid(anomaly.id(), reason(), Map.of(), List.of(evidence.withTime(time)))
                .withDetails(new CheckResult.FirstViolation(time));
    }
}
