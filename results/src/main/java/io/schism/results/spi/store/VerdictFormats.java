package io.schism.results.spi.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.SystemFailure;
import io.schism.results.spi.format.StoredCards;
import io.schism.results.spi.format.StoredFailure;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Converts the content of {@code verdict.json} and {@code cards.json} to and from its stored records. Stateless. */
public final class VerdictFormats {
    private VerdictFormats() {}

    /** Returns the record of a failure. */
    public static StoredFailure stored(Failure failure) {
        return new StoredFailure(
                failure.checker(),
                failure.anomaly().id(),
                failure.cause() == null ? "" : failure.cause().id(),
                failure.bug(),
                failure.count(),
                failure.message(),
                failure.nodes(),
                failure.timeNanos(),
                failure.unexamined() ? true : null,
                ComparisonFormats.stored(failure.comparison()),
                failure.systemFailure().map(SystemFailure::id).orElse(""));
    }

    /** Returns the failure of a record. */
    public static Failure read(StoredFailure stored) {
        return new Failure(
                stored.checker(),
                Anomaly.of(stored.anomaly()),
                stored.cause().isEmpty() ? null : StoredFormat.constant(Cause.Rule.class, stored.cause()),
                stored.bug(),
                stored.count(),
                stored.message(),
                stored.nodes(),
                stored.timeNanos(),
                Boolean.TRUE.equals(stored.unexamined()),
                ComparisonFormats.read(stored.comparison()),
                null);
    }

    /** Returns the record of a card. */
    public static StoredCards.Card stored(Failure.Card card) {
        return new StoredCards.Card(
                card.id(),
                card.violation(),
                card.events(),
                card.consequences(),
                card.build(),
                card.report(),
                card.command());
    }

    /** Returns the card of a record. */
    public static Failure.Card read(StoredCards.Card card) {
        return new Failure.Card(
                card.id(),
                card.violation(),
                card.events(),
                card.consequences(),
                card.build(),
                card.report(),
                card.command());
    }

    /** Returns the record of the three results. */
    public static StoredVerdict.Results stored(Assessment results) {
        return new StoredVerdict.Results(
                stored(results.safety()), stored(results.limits()), stored(results.completeness()));
    }

    private static StoredVerdict.Result stored(Assessment.Result result) {
        return new StoredVerdict.Result(result.verdict().id(), result.reason());
    }

    /** The failures in the output of {@code test --json}. */
    public record PrintedFailures(List<StoredFailure> failures) {
        /** Returns them as the program has them. */
        public List<Failure> read() {
            return failures.stream().map(VerdictFormats::read).toList();
        }
    }

    /** Returns failures as values for {@code --json}. */
    public static List<?> jsonOfFailures(List<Failure> failures) {
        return failures.stream().map(VerdictFormats::stored).toList();
    }

    /** Returns findings as values for {@code --json}. */
    public static List<?> json(List<Finding> findings) {
        return findings.stream()
                .map(it -> new StoredVerdict.Printed(it.id(), it.status().id(), it.reason(), stored(it.failure())))
                .toList();
    }

    static StoredVerdict stored(Result result, List<String> notes) {
        Attribution attribution = result.attribution();
        return new StoredVerdict(
                result.verdict().id(),
                result.reason(),
                result.status(),
                result.checks().firstViolationTime().stream()
                        .boxed()
                        .findFirst()
                        .orElse(null),
                attribution.label().map(VerdictFormats::stored).orElse(null),
                attribution.cause().map(Cause::description).orElse(""),
                result.observed().failedFast() ? true : null,
                stored(result.assessment()),
                attribution.failures().stream().map(VerdictFormats::stored).toList(),
                result.decided().stream()
                        .map(it ->
                                new StoredVerdict.Decided(it.id(), it.status().id(), it.reason()))
                        .toList(),
                CheckerList.combined(result).notTested(),
                notes,
                CheckerList.of(result.observed()).stream()
                        .map(CheckFormats::stored)
                        .toList());
    }

    static Observed read(StoredVerdict stored) {
        return CheckerList.read(
                CheckResult.of("run", StoredJson.verdict(stored.verdict()), stored.reason(), Map.of()),
                stored.checkers().stream().map(CheckFormats::read).toList(),
                Boolean.TRUE.equals(stored.failedFast()));
    }

    /** Returns the listed failures. Those of a file that lists none follow from its checkers and its known bug. */
    static List<Failure> failures(StoredVerdict stored) {
        if (!stored.failures().isEmpty()) {
            return stored.failures().stream().map(VerdictFormats::read).toList();
        }
        StoredVerdict.Bug label = stored.knownBug();
        String bug = label != null && label.confirmed() ? label.id() : "";
        return read(stored).failures().stream()
                .map(failure -> failure.exceedsLimit() ? failure : failure.causedBy(bug))
                .toList();
    }

    private static StoredVerdict.Bug stored(BugLabel bug) {
        return new StoredVerdict.Bug(
                bug.id(), bug.confirmed(), bug.reason(), bug.workaround(), bug.standalone(), bug.documented());
    }

    static BugLabel read(StoredVerdict.Bug bug) {
        return new BugLabel(
                bug.id(),
                bug.confirmed(),
                bug.reason(),
                bug.workaround(),
                bug.standalone(),
                Boolean.TRUE.equals(bug.documented()));
    }

    /** Returns a stored failure with its evidence, which the files link to it only by its message or its time. */
    static Failure withEvidence(Failure failure, CheckResult checks) {
        return failure.withEvidence(failure.candidatesIn(checks)
                .filter(found -> found.message().equals(failure.message())
                        || found.time().equals(failure.time()))
                .min(Comparator.comparing((Evidence found) -> !found.message().equals(failure.message()))
                        .thenComparing(found -> !found.time().equals(failure.time()))
                        .thenComparing(found -> !found.nodes().equals(failure.nodes())))
                .orElse(null));
    }
}
