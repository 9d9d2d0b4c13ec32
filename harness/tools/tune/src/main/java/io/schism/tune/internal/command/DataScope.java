package io.schism.tune.internal.command;

import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.result.ScopeItem.Kind;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.Observations;
import io.schism.tune.internal.observation.Period;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds where the data falls short of what the user asked for, or believes to have passed. */
final class DataScope {
    /** The steps of a query miss a little at its start. */
    private static final double FULL_COVERAGE = 0.95;

    private DataScope() {}

    static Scope of(Observations observed) {
        List<ScopeItem> items = new ArrayList<>();
        observed.metrics().ifPresent(metrics -> {
            if (!metrics.warnings().isEmpty()) {
                items.add(ScopeItem.leftOut(
                        Kind.DATA,
                        "part of the metrics",
                        Cause.BROKEN,
                        "their server warned: " + ClusterDiagnosis.abbreviated(metrics.warnings())
                                + "; query again when it answers without a warning"));
            }
            Duration covered = metrics.members().stream()
                    .map(ClusterMetrics.Member::period)
                    .reduce(Period::with)
                    .orElseThrow()
                    .length();
            metrics.asked()
                    .filter(asked -> covered.toSeconds() < FULL_COVERAGE * asked.toSeconds())
                    .ifPresent(asked -> items.add(ScopeItem.leftOut(
                            Kind.DATA,
                            ClusterDiagnosis.span(asked.minus(covered)),
                            Cause.NOT_REACHED,
                            "the metrics cover only " + ClusterDiagnosis.span(covered) + " of the "
                                    + ClusterDiagnosis.span(asked) + " asked for")));
        });
        observed.logs()
                .map(logs -> logs.mixed().files())
                .filter(files -> !files.isEmpty())
                .ifPresent(files -> items.add(ScopeItem.leftOut(
                        Kind.DATA,
                        "each member's own log",
                        Cause.BROKEN,
                        "the members in " + ClusterDiagnosis.abbreviated(files)
                                + " cannot be told apart; pass one file for each member")));
        return new Scope(items);
    }
}
