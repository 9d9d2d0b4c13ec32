package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.availability.Availability;
import io.schism.checkers.spi.availability.AvailabilityMetrics;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.core.internal.coverage.CoverageChecker;
import io.schism.nightly.internal.store.CampaignMetrics;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares every number in the summary of a {@code store} run with {@link NaiveRun}. The recorded run is 25 s of three
 * etcd 3.6.18 nodes under {@code --faults targeted}.
 */
class RecomputedSummaryTest {
    @TempDir
    private Path runs;

    private RunDirectory directory;
    private History history;
    private RunInfo info;
    private NaiveRun naive;

    @BeforeEach
    void unpack() throws IOException {
        Path path = Files.createDirectories(runs.resolve("store/20261226T043608Z-619624"));
        for (String file :
                List.of("history.jsonl", "faults.jsonl", "roles.jsonl", "test.yaml", "run.json", "verdict.json")) {
            try (InputStream in =
                    new GZIPInputStream(getClass().getResourceAsStream("etcd-store-run/" + file + ".gz"))) {
                Files.copy(in, path.resolve(file));
            }
        }
        directory = RunStore.open(path);
        history = withImpact(HistoryReader.read(directory.historyFile()));
        info = directory.readInfo().orElseThrow();
        naive = new NaiveRun(path);
    }

    @Test
    void everyNumberInTheSummaryMatches() {
        String summary = ConsoleSummary.of(
                record(measure()),
                Judge.run(Observed.of(record(measure()).result()), TestTarget.ofHistory("history.jsonl")),
                "run",
                false);
        List<Double> expected = new ArrayList<>();
        // The summary names two of the conditions that did not occur, and counts the others.
        add(
                expected,
                naive.coverage().values().stream().filter(count -> count == 0).count() - 2);
        long ok = naive.count("read|write", "ok");
        long precondition = naive.count("read|write", "precondition");
        long unavailable = naive.count("read|write", "unavailable");
        add(expected, naive.count("read|write", ".*"), naive.seconds(), naive.count("bookkeeping", ".*"));
        add(expected, ok, ok / naive.seconds(), precondition + unavailable, precondition, unavailable);
        add(expected, naive.count("read|write", "info"));
        add(expected, naive.unavailability("read", false), naive.unavailability("write", false));
        if (summary.contains("with a majority up")) {
            add(expected, naive.unavailability("read", true), naive.unavailability("write", true));
        }
        for (String kind : List.of("read", "write")) {
            add(expected, naive.latency(kind, 50), naive.latency(kind, 99));
        }
        List<Double> errors = naive.times("other: UNKNOWN: channel closed");
        add(expected, naive.times("other.*").size(), errors.size(), errors.get(0), errors.get(errors.size() - 1));
        add(
                expected,
                naive.events("begun").size(),
                naive.verified(),
                naive.events("healed").size());
        naive.families().values().forEach(count -> add(expected, count));

        // A number with an optional unit; durations are converted to seconds.
        Matcher printed = Pattern.compile("(?<![\\w.])(\\d[\\d,]*(?:\\.(\\d+))?)( ms| µs)?")
                .matcher(summary.substring(summary.indexOf("\nscope"), summary.indexOf("\nreport")));
        for (double value : expected) {
            assertThat(printed.find()).as(summary).isTrue();
            double unit = printed.group(3) == null ? 1 : printed.group(3).equals(" ms") ? 1e-3 : 1e-6;
            double rounding = 0.5
                    * unit
                    / Math.pow(
                            10, printed.group(2) == null ? 0 : printed.group(2).length());
            double histogram = printed.group(2) == null && unit == 1 ? 0 : value / 1_000; // three significant digits
            assertThat(Double.parseDouble(printed.group(1).replace(",", "")) * unit)
                    .as("%s at offset %d of%n%s", printed.group(), printed.start(), summary)
                    .isCloseTo(value, within(rounding + histogram));
        }
        assertThat(printed.find())
                .as("a number that was not recomputed in%n%s", summary)
                .isFalse();
    }

    @Test
    void verdictAndCampaignUseTheSameNumbers() {
        directory.writeVerdict(Judge.run(Observed.of(measure()), TestTarget.ofHistory("history.jsonl")), List.of());
        CheckResult stored = directory.readChecks().orElseThrow();
        double reads = naive.unavailability("read", false) * 1e3;
        double writes = naive.unavailability("write", false) * 1e3;
        double rate = naive.count("read|write", "ok") / naive.seconds();

        AvailabilityMetrics availability = AvailabilityMetrics.in(stored);
        assertThat(availability.read().orElseThrow().longestGapMs()).isCloseTo(reads, within(0.001));
        assertThat(availability.write().orElseThrow().longestGapMs()).isCloseTo(writes, within(0.001));
        assertThat(CampaignMetrics.of(stored).get("okPerSecond")).isCloseTo(rate, within(0.05));
        Map<String, Double> campaign = CampaignMetrics.of(stored);
        assertThat(campaign.get(CampaignMetrics.OUTAGE))
                .isCloseTo(
                        1e3 * Math.max(naive.unavailability("read", true), naive.unavailability("write", true)),
                        within(0.001));
        assertThat(campaign.get(CampaignMetrics.P99)).isCloseTo(naive.latency("read|write", 99) * 1e3, within(5.0));
        assertThat(stored.parts().get(2).details()).containsExactlyEntriesOf(naive.coverage());
    }

    /**
     * Adds to the recorded nemesis events what current releases also record: the nodes that each fault took down and
     * the links that it cut.
     */
    private History withImpact(History recorded) {
        List<FaultPeriod> faults = directory.readFaults();
        List<Operation> events = new ArrayList<>();
        for (Operation event : recorded.operations()) {
            if (!event.ofClient() && event.value() instanceof Map<?, ?> value && value.get("id") instanceof Long id) {
                FaultPeriod fault = faults.get(id.intValue() - 1);
                Map<Object, Object> more = new HashMap<>(value);
                more.put("down", fault.down());
                more.put("cut", fault.cut());
                events.add(event.withKeyAndValue(null, more));
            } else {
                events.add(event);
            }
        }
        return History.of(events);
    }

    /**
     * Runs the statistics, availability and coverage checkers. The verdict is set to valid, because the summary prints
     * coverage only for valid runs.
     */
    private CheckResult measure() {
        Budget budget = Budget.ofDefaults();
        List<CheckResult> parts = List.of(
                new Statistics().check(history, budget),
                Availability.ofNodes(info.nodes(), info.concurrency()).check(history, budget),
                new CoverageChecker(info, directory.readFaults(), directory.readRoles(), directory.readSnapshots())
                        .check(history, budget));
        return CheckResult.valid("run", "measured").withParts(parts);
    }

    private RunRecord record(CheckResult result) {
        return new RunRecord(info, history, directory.readFaults(), result, List.of(), directory.readRoles());
    }

    private static void add(List<Double> numbers, double... more) {
        for (double number : more) {
            numbers.add(number);
        }
    }
}
