package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.results.spi.report.JunitXml;
import io.schism.results.spi.store.RunDirectory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of one case.
 *
 * @param reason the violation, or why the verdict is unknown
 * @param anomaly the id of the broken rule, or of another violation; empty unless the verdict is invalid
 * @param untranslated whether the lab could not understand a message of the node
 * @param notes further sentences, such as the first exception in the nodes' logs
 */
public record CaseOutcome(
        LabCase labCase,
        Verdict verdict,
        String reason,
        Optional<String> anomaly,
        boolean untranslated,
        List<String> notes,
        Effort effort,
        RunDirectory directory,
        Instant started,
        Duration time) {
    /** What the nodes went through. {@code redelivered} counts late and duplicated messages. */
    public record Effort(long leaders, long redelivered, long restarts) {
        Effort plus(Effort other) {
            return new Effort(leaders + other.leaders, redelivered + other.redelivered, restarts + other.restarts);
        }

        String describe() {
            return String.join(
                    ", ",
                    Formats.count(leaders, "leader"),
                    Formats.count(redelivered, "late or duplicated message"),
                    Formats.count(restarts, "restart"));
        }
    }

    /** Returns a copy that stands for all runs since a time. */
    CaseOutcome summarizing(Instant since, Effort total, String note) {
        return new CaseOutcome(
                labCase,
                verdict,
                reason,
                anomaly,
                untranslated,
                Stream.concat(notes.stream(), Stream.of(note)).toList(),
                total,
                directory,
                since,
                Duration.between(since, Instant.now()));
    }

    /** Returns {@code pass}, {@code fail} or {@code unknown}. */
    public String status() {
        return switch (verdict) {
            case VALID -> "pass";
            case INVALID -> "fail";
            case UNKNOWN -> "unknown";
        };
    }

    /** Returns the rule that was broken and its source, if the violation is of a rule. */
    public Optional<String> statement() {
        return anomaly.flatMap(id -> Stream.concat(
                        Stream.of(RaftRule.values())
                                .filter(rule -> rule.id().equals(id))
                                .map(RaftRule::describe),
                        Stream.of(ProgressRule.values())
                                .filter(rule -> rule.anomaly().id().equals(id))
                                .map(ProgressRule::describe))
                .findFirst());
    }

    /** Returns the reason, the rule, the notes and the link, one per line. */
    public List<String> details() {
        List<String> lines = new ArrayList<>(List.of(reason));
        statement().ifPresent(lines::add);
        lines.addAll(notes);
        lines.add(link());
        return lines;
    }

    /** Returns it for JUnit XML. An unknown case is an error, because graders count a skipped test as passed. */
    public JunitXml.Case testCase(String group) {
        JunitXml.CaseStatus outcome =
                switch (verdict) {
                    case VALID -> JunitXml.CaseStatus.PASSED;
                    case INVALID -> JunitXml.CaseStatus.FAILURE;
                    case UNKNOWN -> JunitXml.CaseStatus.ERROR;
                };
        return new JunitXml.Case(
                group, labCase.id(), started, time, outcome, reason, String.join("\n", details()), List.of());
    }

    /** Returns the URL of the viewer. */
    public String link() {
        return directory.reportFile().toUri().toString();
    }
}
