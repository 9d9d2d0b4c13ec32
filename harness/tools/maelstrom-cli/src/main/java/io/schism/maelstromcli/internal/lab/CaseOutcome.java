package io.schism.maelstromcli.internal.lab;

import io.schism.checkers.Verdict;
import io.schism.checkers.raft.RaftRule;
import io.schism.results.spi.report.JunitXml;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of one case.
 *
 * @param reason the violation, or why the verdict is unknown
 * @param anomaly the id of the broken rule, or of another violation; empty unless the verdict is invalid
 * @param untranslated whether the lab could not understand a message of the node
 * @param report the case's {@code report.html}, which opens at the violation
 */
public record CaseOutcome(
        LabCase labCase,
        Verdict verdict,
        String reason,
        Optional<String> anomaly,
        boolean untranslated,
        Path report,
        Instant started,
        Duration time) {
    /** Returns {@code pass}, {@code fail} or {@code unknown}. */
    public String status() {
        return switch (verdict) {
            case VALID -> "pass";
            case INVALID -> "fail";
            case UNKNOWN -> "unknown";
        };
    }

    /** Returns the rule of Raft that was broken, if the violation is one. */
    public Optional<RaftRule> rule() {
        return Stream.of(RaftRule.values())
                .filter(rule -> anomaly.equals(Optional.of(rule.id())))
                .findFirst();
    }

    /** Returns the reason, the rule with its source, and the link, one per line. */
    public List<String> details() {
        return rule().map(rule -> List.of(reason, rule.describe(), link())).orElseGet(() -> List.of(reason, link()));
    }

    /** Returns it for JUnit XML. An unknown case is an error, because graders count a skipped test as passed. */
    public JunitXml.Case testCase(String group) {
        JunitXml.Outcome outcome =
                switch (verdict) {
                    case VALID -> JunitXml.Outcome.PASSED;
                    case INVALID -> JunitXml.Outcome.FAILURE;
                    case UNKNOWN -> JunitXml.Outcome.ERROR;
                };
        return new JunitXml.Case(
                group, labCase.id(), started, time, outcome, reason, String.join("\n", details()), List.of());
    }

    /** Returns the URL of the viewer. */
    public String link() {
        return report.toUri().toString();
    }
}
