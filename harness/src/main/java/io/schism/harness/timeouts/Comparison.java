package io.schism.harness.timeouts;

import io.schism.checkers.Verdict;
import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.simulation.Outages.Way;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares settings of a plugin system by measurement alone, since it has no simulation model. Immutable.
 *
 * @param pause the longest leader pause that must not cause an election; zero for no requirement
 * @param longestOutage the highest acceptable p90 failover time; empty for no requirement
 */
public record Comparison(Way way, Duration pause, Optional<Duration> longestOutage, long seed) {
    private static final int MOST = 60;

    /** Placeholder timeouts: a cluster is healthy after one stable second, and has a minute to recover. */
    private static final Timeouts PACE = new Timeouts(Duration.ofMillis(800), Duration.ofSeconds(2));

    /** The result for one setting, labelled as on the command line. */
    public record Row(String setting, Measurement measured, Check.Judgement judgement) {}

    /** Measures failovers of a new cluster. The verdict is unknown if the cluster does not start. */
    public Row measure(String setting, Conditions conditions, Duration budget, Path directory) {
        try (LostLeaders cluster = new LostLeaders(conditions, PACE, directory, seed)) {
            return judge(setting, cluster.measure(way, pause, MOST, budget, lost -> {}));
        } catch (EnvironmentException e) {
            return judge(
                    setting,
                    Measurement.none(
                            PACE, String.valueOf(e.getMessage()).lines().findFirst()));
        }
    }

    Row judge(String setting, Measurement measured) {
        List<String> unmet = new ArrayList<>();
        if (measured.pausesWithElection() > 0) {
            unmet.add("A leader pause of " + Timeouts.words(pause) + " caused an election in "
                    + measured.pausesWithElection() + " of " + measured.pauses() + " trials.");
        }
        longestOutage.flatMap(limit -> Check.longOutage(measured, limit)).ifPresent(unmet::add);
        return new Row(setting, measured, Check.judged(measured, unmet));
    }

    /** Returns the valid setting with the lowest median failover time; empty if any setting violated consistency. */
    public static Optional<Row> best(List<Row> rows) {
        return broke(rows)
                ? Optional.empty()
                : rows.stream()
                        .filter(row -> row.judgement.verdict() == Verdict.VALID)
                        .min(Comparator.comparing(row -> row.measured.outages().median()));
    }

    /** Returns valid if there is a best setting; invalid if consistency was violated or every setting failed. */
    public static Verdict verdict(List<Row> rows) {
        if (best(rows).isPresent()) {
            return Verdict.VALID;
        }
        return broke(rows) || rows.stream().allMatch(row -> row.judgement.verdict() == Verdict.INVALID)
                ? Verdict.INVALID
                : Verdict.UNKNOWN;
    }

    private static boolean broke(List<Row> rows) {
        return rows.stream().anyMatch(row -> row.measured.broke());
    }
}
