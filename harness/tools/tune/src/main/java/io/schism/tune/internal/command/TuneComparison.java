package io.schism.tune.internal.command;

import io.schism.api.environment.provider.OwnEnvironment;
import io.schism.api.system.timeouts.Timeouts;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.results.spi.store.Json;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.MeasuredComparison;
import io.schism.tune.internal.MeasuredComparison.Row;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonUnwrapped;

/**
 * {@code schism tune} for a plugin system: measures failovers with each value listed in {@code --try} and reports the
 * best value.
 *
 * @param budget the total time limit for all values
 * @param machine a note about the test machine, or empty
 */
record TuneComparison(
        MeasuredComparison comparison,
        Map<String, Conditions> settings,
        Duration budget,
        Path outputDirectory,
        String machine) {
    /**
     * Parses {@code --try NAME=A,B,C} and returns the conditions for each value, keyed by {@code NAME=VALUE}. Without
     * {@code --try}, returns only the given conditions, keyed by the system's name.
     */
    static Map<String, Conditions> settings(Conditions conditions, @Nullable String candidates) {
        if (conditions.provider() instanceof OwnEnvironment) {
            throw new UsageException(conditions.system() + " starts its nodes itself; tune needs a ProcessCluster");
        }
        if (conditions.lossIsSimulated() || conditions.diskIsSimulated()) {
            throw new UsageException(
                    "--loss needs root and nft, and --disk-delay needs FUSE; omit the option that this machine does not support");
        }
        if (candidates == null) {
            return Map.of(conditions.system(), conditions);
        }
        if (!candidates.matches("[^=,]+=[^=,]+(,[^=,]+)*")) {
            throw new UsageException("--try (" + candidates + ") must look like election-ms=500,1000,2000");
        }
        String[] sides = candidates.split("=", 2);
        Map<String, Conditions> settings = new LinkedHashMap<>();
        for (String value : sides[1].split(",")) {
            Conditions candidate = conditions.with(sides[0], value);
            try {
                var unused = candidate.create(candidate.defaultTimeouts());
            } catch (UsageException e) {
                throw new UsageException(String.valueOf(e.getMessage()).replaceFirst("^--set ", "--try "));
            }
            settings.put(sides[0] + "=" + value, candidate);
        }
        return settings;
    }

    /** Measures the settings until all are done or the thread is interrupted. */
    List<Row> run(PrintWriter progress) {
        Duration budgetPerSetting = budget.dividedBy(settings.size());
        List<Row> rows = new ArrayList<>();

        for (Map.Entry<String, Conditions> setting : settings.entrySet()) {
            Path directory = outputDirectory.resolve("setting-" + (rows.size() + 1));
            progress.println(setting.getKey() + ": measuring failovers for " + Timeouts.format(budgetPerSetting) + "; "
                    + directory);
            progress.flush();
            rows.add(comparison.measure(setting.getKey(), setting.getValue(), budgetPerSetting, directory));
            if (Thread.currentThread().isInterrupted()) {
                break;
            }
        }
        return rows;
    }

    String text(List<Row> rows) {
        List<String> lines = new ArrayList<>();
        lines.add("\n" + MeasuredComparison.verdict(rows) + "  "
                + MeasuredComparison.best(rows)
                        .map(best -> "With " + best.setting() + ", failover takes about " + outage(best, 50) + ".")
                        .orElse("No setting can be recommended.")
                + "\n");
        lines.add(Formats.table(
                List.of("setting", "verdict", "failovers", "p50", "max", "pauses with election"),
                rows,
                List.of(
                        Row::setting,
                        row -> row.result().verdict().id(),
                        row -> Integer.toString(row.measured().lost().size()),
                        row -> outage(row, 50),
                        row -> outage(row, 100),
                        row -> row.measured().pauses() == 0
                                ? "not tested"
                                : row.measured().pausesWithElection() + " of "
                                        + row.measured().pauses())));
        for (Row row : rows) {
            row.result().findings().forEach(finding -> lines.add(row.setting() + ": " + finding));
            if (row.measured().spuriousElections() > 0) {
                lines.add(row.setting() + ": " + Formats.count(row.measured().spuriousElections(), "spurious election")
                        + " occurred without a fault.");
            }
        }
        lines.add("Failover times are measured through your client and include its timeouts. Nothing was simulated.");
        lines.add(machine);
        return String.join("\n", lines).stripTrailing();
    }

    private static String outage(Row row, int percent) {
        return row.measured().isEmpty()
                ? "-"
                : Timeouts.format(row.measured().outages().percentile(percent));
    }

    private record Result(Verdict verdict, @Nullable String best, List<Setting> settings) {}

    private record Setting(
            String setting,
            Verdict verdict,
            List<String> findings,
            List<TuneJson.Row> requirements,
            @JsonUnwrapped TuneJson.Metrics metrics) {}

    static String json(List<Row> rows) {
        List<Setting> settings = rows.stream()
                .map(row -> new Setting(
                        row.setting(),
                        row.result().verdict(),
                        row.result().findings(),
                        row.result().rows().stream().map(TuneJson::of).toList(),
                        TuneJson.metrics(row.measured())))
                .toList();
        String best = MeasuredComparison.best(rows).map(Row::setting).orElse(null);
        return Json.line(new Result(MeasuredComparison.verdict(rows), best, settings));
    }
}
