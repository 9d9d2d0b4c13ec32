package io.schism.maelstromcli.internal.lab;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Verdict;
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
 * @param violation the broken rule, unless the violation is of another kind
 * @param deferred a rule of replication that a case of elections broke, which does not count in its verdict
 * @param untranslated whether the lab could not understand a message of the node
 * @param notes further sentences, such as the first exception in the nodes' logs
 */
public record CaseOutcome(
        LabCase labCase,
        Verdict verdict,
        String reason,
        Optional<String> anomaly,
        Optional<LabViolation> violation,
        Optional<LabViolation> deferred,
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
                violation,
                deferred,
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

    /** Returns the outcome by the {@link #deferred} violation, if there is one. */
    Optional<CaseOutcome> deferredFailure() {
        return deferred.map(broken -> new CaseOutcome(
                labCase,
                Verdict.INVALID,
                broken.reason(),
                Optional.of(broken.anomaly().id()),
                deferred,
                Optional.empty(),
                untranslated,
                notes,
                effort,
                directory,
                started,
                time));
    }

    /** Returns the reason, the rule, its messages, the notes and the link, one per line. */
    public List<String> details() {
        List<String> lines = new ArrayList<>(List.of(reason));
        violation.ifPresent(broken -> {
            lines.add(broken.statement());
            broken.steps()
                    .forEach(step -> lines.add("  %9s  %s -> %s  %s"
                            .formatted(Formats.timestamp(step.time()), step.from(), step.to(), step.label())));
        });
        lines.addAll(notes);
        lines.add("Case %s: %s (%s)".formatted(labCase.id(), labCase.summary(), labCase.section()));
        lines.add(link());
        return lines;
    }

    /** Returns the URL of the viewer. */
    public String link() {
        return directory.reportFile().toUri().toString();
    }
}
