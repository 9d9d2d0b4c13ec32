package io.schism.results.spi.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.results.spi.format.StoredCards;
import io.schism.results.spi.format.StoredFailure;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.Failure;
import java.util.Locale;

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
                stored.cause().isEmpty()
                        ? null
                        : Cause.Rule.valueOf(
                                stored.cause().toUpperCase(Locale.ROOT).replace('-', '_')),
                stored.bug(),
                stored.count(),
                stored.message(),
                stored.nodes(),
                stored.timeNanos(),
                Boolean.TRUE.equals(stored.unexamined()),
                ComparisonFormats.read(stored.comparison()));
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
}
