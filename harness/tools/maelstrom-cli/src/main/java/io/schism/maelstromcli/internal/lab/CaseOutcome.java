package io.schism.maelstromcli.internal.lab;

import io.schism.api.spi.verdict.Judge;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The outcome of one case.
 *
 * @param result has at most one finding
 * @param violation the broken rule, unless the violation is of another kind
 * @param deferred a rule of replication that a case of elections broke, which does not count in its verdict
 * @param untranslated whether the lab could not understand a message of the node
 * @param notes further sentences, such as the first exception in the nodes' logs
 */
public record CaseOutcome(
        LabCase labCase,
        Result result,
        Optional<LabViolation> violation,
        Optional<LabViolation> deferred,
        boolean untranslated,
        List<String> notes,
        Effort effort,
        RunDirectory directory,
        Instant started,
        Duration time) {
    /** The target of every finding. */
    public static final TestTarget TARGET = new TestTarget("Raft lab", "maelstrom", "your program", false);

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

    /** Returns the result of a case's checks. Only the first violation is a finding, as the others may follow from it. */
    public static Result resultOf(LabCase labCase, List<CheckResult> checks) {
        return Judge.of(
                checks.stream()
                        .filter(check -> check.verdict() == Verdict.INVALID)
                        .limit(1)
                        .map(check -> findingOf(labCase, check))
                        .toList(),
                checks.stream()
                        .filter(check -> check.verdict() == Verdict.UNKNOWN)
                        .map(check -> Problem.shortfall(check.reason()))
                        .toList(),
                checks.getFirst().reason());
    }

    private static Finding findingOf(LabCase labCase, CheckResult check) {
        Anomaly anomaly = check.allEvidence().findFirst().map(Evidence::anomaly).orElse(Anomaly.UNSPECIFIED);
        Failure failure = new Failure(labCase.id(), anomaly, "", 1, check.reason());
        return Finding.of(anomaly.id(), TARGET, Status.NEW, "", List.of(failure), false);
    }

    public Verdict verdict() {
        return result.verdict();
    }

    /** Returns the violation, or why the verdict is unknown. */
    public String reason() {
        return result.reason();
    }

    /** Returns the id of the broken rule, or of another violation; empty unless the verdict is invalid. */
    public Optional<String> anomaly() {
        return result.decided().stream().findFirst().map(Finding::id);
    }

    /** Returns a copy that stands for all runs since a time. */
    CaseOutcome summarizing(Instant since, Effort total, String note) {
        return new CaseOutcome(
                labCase,
                result,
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
        return switch (verdict()) {
            case VALID -> "pass";
            case INVALID -> "fail";
            case UNKNOWN -> "unknown";
        };
    }

    /** Returns the outcome by the {@link #deferred} violation, if there is one. */
    Optional<CaseOutcome> deferredFailure() {
        return deferred.map(broken -> new CaseOutcome(
                labCase,
                resultOf(labCase, List.of(broken.result())),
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
        List<String> lines = new ArrayList<>(List.of(reason()));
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
