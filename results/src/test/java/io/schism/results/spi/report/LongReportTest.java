package io.schism.results.spi.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.SampleRuns;
import io.schism.results.spi.Results;
import io.schism.results.spi.metrics.Aggregates;
import io.schism.results.spi.metrics.TimeSeries;
import io.schism.results.spi.run.RecordedCall.Ending;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reports on a run of eight hours with 10,000 faults. */
class LongReportTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long END = 8 * 3600 * SECOND;
    private static final int CALLS = 40_000;
    private static final int FAULTS = 10_000;

    @Test
    void staysUnderFiveMegabytes() {
        String html = Results.html(run(), "runs/register/latest");

        assertThat(html.length()).isLessThan(5_000_000);
        assertThat(html.contains("The table lists 251 of 10,000 faults")).isTrue();
        assertThat(html.contains("could not heal")).as("an early problem").isTrue();
        assertThat(html.contains("40,000 operations")).isTrue();
        assertThat(html.contains("Steady growth of memory")).isTrue();
    }

    @Test
    @Tag("slow")
    void omitsEvidenceThatWouldExceedFiveMegabytes() {
        List<List<Object>> writes = Collections.nCopies(12, List.of("w", 1L, "x".repeat(190)));
        List<Operation> operations = new ArrayList<>();
        for (long index = 0; index < 300; index++) {
            operations.add(
                    new Operation(index, index, 0, index % 2 == 0 ? Type.INVOKE : Type.OK, "txn", null, writes, null));
        }
        List<Evidence> evidence = IntStream.range(0, 12)
                .mapToObj(i -> new Evidence(Anomaly.of("anomaly-" + i), "Wrong.", "Wrong.", operations, Map.of(), null))
                .toList();
        CheckResult result = CheckResult.invalid("large", "Wrong.", Map.of(), evidence);

        String html = Results.html(
                new RunRecord(SampleRuns.info(), History.of(operations), List.of(), result, List.of(), List.of()),
                "runs/register/latest");

        assertThat(html.length()).isLessThan(5_000_000);
        assertThat(html.contains("evidence-section-1")).isTrue();
        assertThat(html.contains("of evidence are not shown; see verdict.json")).isTrue();
    }

    @Test
    void countsEveryCallInTheRightSlice() {
        TimeSeries series = activity(operations()).series();

        List<Integer> failed = series.counts().get(Ending.INDETERMINATE);
        int[] expected = new int[failed.size()];
        operations().stream()
                .filter(operation -> operation.type() == Type.INFO)
                .forEach(operation -> expected[(int) (operation.time() / series.slice())]++);
        assertThat(failed.stream().mapToInt(Integer::intValue).toArray()).isEqualTo(expected);
        assertThat(series.percentiles())
                .hasSizeBetween(60, 122)
                .allMatch(each -> Math.abs(each.p50() - 5_000_000) < 50_000);
    }

    static RunRecord run() {
        List<FaultPeriod> faults = new ArrayList<>();
        List<RoleChange> roles = new ArrayList<>();
        List<Resources.Sample> samples = new ArrayList<>();
        for (int i = 0; i < FAULTS; i++) {
            long time = END / FAULTS * i;
            String node = SampleRuns.NODES.get(i % 5);
            List<Link> cut = SampleRuns.NODES.stream()
                    .filter(other -> !other.equals(node))
                    .map(other -> new Link(node, other))
                    .toList();
            faults.add(new FaultPeriod(
                    i + 1,
                    "partition",
                    "one",
                    StoredEffects.byName("partition", "one"),
                    "partition " + node,
                    new FaultPeriod.Reach(
                            List.of(node),
                            List.of(),
                            cut.stream().map(Link::ends).toList()),
                    new FaultPeriod.Timing(time, time, time + SECOND, 2.0, 0),
                    new FaultPeriod.MeasuredEffect(
                            true, "4 of 4 probes over cut links were lost, and all others arrived", Map.of()),
                    i == 3 ? "could not heal" : ""));
            if (i % 4 == 0) {
                roles.add(new RoleChange(node, time, time, RoleChange.Role.LEADER, i));
                roles.add(new RoleChange(node, time + 9 * SECOND, time + 9 * SECOND, RoleChange.Role.FOLLOWER, i));
            }
            samples.add(new Resources.Sample(time, node, 50_000_000L + 10_000L * i, 40L + i % 7, 300_000_000L, null));
        }
        List<Operation> operations = operations();
        return new RunRecord(
                SampleRuns.info(),
                History.of(operations.subList(operations.size() - 2_000, operations.size())),
                faults,
                CheckResult.valid("run", "fine"),
                List.of(),
                roles,
                Traffic.NONE,
                activity(operations),
                new Resources(samples),
                List.of(),
                null);
    }

    private static Aggregates activity(List<Operation> operations) {
        Aggregates.Builder builder = Aggregates.builder(SampleRuns.info());
        operations.forEach(builder);
        return builder.build();
    }

    private static List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        for (int call = 0; call < CALLS; call++) {
            long time = END / CALLS * call;
            Type outcome = call % 7 == 0 ? Type.INFO : Type.OK;
            operations.add(new Operation(2L * call, time, call % 5, Type.INVOKE, "write", 1L, 1L, null));
            operations.add(new Operation(2L * call + 1, time + 5_000_000, call % 5, outcome, "write", 1L, 1L, null));
        }
        return operations;
    }
}
