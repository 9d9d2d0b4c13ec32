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
 * Compares settings of a system of the user's own by measurement alone, because no simulator knows it. Immutable.
 *
 * @param pause the longest pause of a leader that must cost no election; zero when nothing is demanded
 * @param longestOutage nine lost leaders in ten must stop writes for no longer; empty when nothing is demanded
 */
public record Comparison(Way way, Duration pause, Optional<Duration> longestOutage, long seed) {
    private static final int MOST = 60;

    /** Stands for the unknown time-outs: a cluster is whole after a quiet second, and has a minute to recover. */
    private static final Timeouts PACE = new Timeouts(Duration.ofMillis(800), Duration.ofSeconds(2));

    /** One setting, by the words with which the user asked for it. */
    public record Row(String setting, Measurement measured, Check.Judgement judgement) {}

    /** Loses leaders of a new cluster for this long. One that does not start is unknown. */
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
            unmet.add("A pause of the leader of " + Timeouts.words(pause) + " cost an election in "
                    + measured.pausesWithElection() + " of " + measured.pauses() + " cases.");
        }
        longestOutage.flatMap(limit -> Check.longOutage(measured, limit)).ifPresent(unmet::add);
        return new Row(setting, measured, Check.judged(measured, unmet));
    }

    /** The valid setting with the shortest median outage. None if any broke its promise: no time-out makes wrong answers right. */
    public static Optional<Row> best(List<Row> rows) {
        return broke(rows)
                ? Optional.empty()
                : rows.stream()
                        .filter(row -> row.judgement.verdict() == Verdict.VALID)
                        .min(Comparator.comparing(row -> row.measured.outages().median()));
    }

    /** Valid if there is a best setting; invalid if a promise was broken or every setting failed. */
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
