package io.schism.tune.internal.command;

import static io.schism.api.system.timeouts.Timeouts.format;

import io.schism.base.spi.text.Formats;
import io.schism.simulation.FailoverStatistics.Way;
import io.schism.tune.internal.Distribution;
import io.schism.tune.internal.Measurement;
import io.schism.tune.internal.Recommendation;
import io.schism.tune.internal.TunedDeployment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the trials with real servers. */
record MeasurementText(TunedDeployment deployment, Recommendation result) {
    static final List<String> COLUMNS = List.of("failovers", "p50 (95% interval)", "p90", "stalls with an election");

    /** The p90 of fewer failovers is merely their maximum. */
    private static final int MIN_FAILOVERS_FOR_P90 = 10;

    /** Returns the measurements that have any failover. */
    List<Measurement> measurements() {
        return result.measured().stream().filter(each -> !each.isEmpty()).toList();
    }

    /** Returns what the rows of the evaluated setting leave out. */
    List<String> sentences() {
        List<String> sentences = new ArrayList<>();
        result.confirmation().ifPresent(measured -> {
            if (measured.virtual().isPresent()) {
                sentences.add(compareClocks(measured));
            }
            if (measured.spuriousElections() > 0) {
                sentences.add(Formats.count(measured.spuriousElections(), "spurious election")
                        + " occurred without a fault: a machine was overloaded, or a node rejoined late.");
            }
        });
        return sentences;
    }

    private static String compareClocks(Measurement measured) {
        int real = measured.lost().size();
        if (real < Measurement.MIN_REAL_FAILOVERS) {
            return "The failovers on the virtual clock do not count, because only " + real + " of the required "
                    + Measurement.MIN_REAL_FAILOVERS + " ran in real time.";
        }
        return measured.sample().equals(measured)
                ? "The failovers on the virtual clock are fewer or disagree, so they do not count."
                : "The " + real + " failovers in real time rule out only a gross difference between the clocks.";
    }

    /** Returns a row for each setting and clock; empty if no failover was measured. */
    Optional<Table> table() {
        return Optional.of(Table.of(
                        title(deployment.way()),
                        Stream.concat(Stream.of("setting", "clock"), COLUMNS.stream())
                                .toList(),
                        measurements().stream()
                                .flatMap(real -> Stream.concat(
                                        real.virtual().stream()
                                                .filter(trials -> !trials.isEmpty())
                                                .map(trials -> row(trials, "virtual")),
                                        Stream.of(row(real, "real"))))))
                .filter(table -> !table.rows().isEmpty());
    }

    private List<String> row(Measurement measured, String clock) {
        String setting = deployment.conditions().describe(measured.timeouts());
        return Stream.concat(Stream.of(setting, clock), cells(measured).stream())
                .toList();
    }

    static String title(Way way) {
        String fault = switch (way) {
            case KILL -> "killed";
            case PARTITION -> "isolated";
            case PAUSE -> "paused";
            case TERMINATE -> "stopped gracefully";
        };
        return "Measured failovers (leader " + fault + ")";
    }

    /** Returns the values of the {@link #COLUMNS}. */
    static List<String> cells(Measurement measured) {
        if (measured.isEmpty()) {
            return List.of("0", "-", "-", "-");
        }
        Distribution outages = measured.outages();
        return List.of(
                Formats.count(outages.count()),
                format(outages.median()) + " (" + outages.interval(50) + ")",
                outages.count() < MIN_FAILOVERS_FOR_P90
                        ? "too few (max " + format(outages.max()) + ")"
                        : format(outages.percentile(90)),
                measured.pauses() == 0
                        ? "not tested"
                        : measured.stalls().stream()
                                .map(stall -> stall.describe() + ": " + stall.elections() + " of " + stall.trials())
                                .collect(Collectors.joining("; ")));
    }
}
