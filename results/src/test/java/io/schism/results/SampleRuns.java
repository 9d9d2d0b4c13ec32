package io.schism.results;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.availability.Availability;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.stats.Statistics;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Random runs, as the harness would record them. */
public final class SampleRuns {
    public static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
    public static final Instant STARTED = Instant.parse("2026-11-20T15:30:12Z");
    private static final long SECOND = 1_000_000_000L;

    private SampleRuns() {}

    public static RunInfo info() {
        Map<String, @Nullable Object> configuration = new LinkedHashMap<>();
        configuration.put("nodes", 5L);
        configuration.put("faults", List.of("partition", "kill", "pause"));
        configuration.put("time-limit", "30s");
        configuration.put("rate", 200L);
        configuration.put("set", Map.of("read", "default"));
        return new RunInfo(
                "register",
                "ratis",
                "local",
                NODES,
                10,
                42,
                STARTED,
                null,
                STARTED.plusSeconds(52),
                List.of("./schism", "test", "--system", "ratis", "--set", "read=default", "--seed", "42"),
                configuration,
                Map.of("schism", "0.1.0", "ratis", "3.3.0", "java", "17.0.15"));
    }

    /** Returns faults within 30 s: some verified, one unverified and one never healed. */
    public static List<FaultPeriod> faults() {
        return List.of(
                fault(1, "partition", "partition n1,n2 | n3,n4,n5", 4, 9, true, "18,204 bytes held on 12 links", ""),
                fault(2, "kill", "kill n4", 7, 11, true, "process 4711 is gone, 5002 answers", ""),
                fault(3, "pause", "pause n2", 14, 19, true, "state T (stopped) read back 3 times", ""),
                fault(4, "partition", "partition n3 | rest", 20, 24, false, "0 bytes held", ""),
                fault(5, "kill", "kill n1", 26, -1, true, "process 4712 is gone", "n1 did not restart within 10 s"),
                new FaultPeriod(
                        6,
                        "pause",
                        "majority",
                        StoredEffects.byName("pause", "majority"),
                        "pause a majority",
                        new FaultPeriod.Reach(List.of(), List.of(), List.of()),
                        new FaultPeriod.Timing(29 * SECOND, null, null, null, 0),
                        new FaultPeriod.MeasuredEffect(null, "", Map.of()),
                        ""));
    }

    private static FaultPeriod fault(
            long id,
            String family,
            String name,
            long from,
            long to,
            boolean verified,
            String evidence,
            String problem) {
        return new FaultPeriod(
                id,
                family,
                "",
                StoredEffects.byName(family, ""),
                name,
                new FaultPeriod.Reach(List.of("n1"), List.of(), List.of()),
                new FaultPeriod.Timing(
                        from * SECOND, from * SECOND + 3_000_000, to < 0 ? null : (Long) (to * SECOND), 3.2, 0),
                new FaultPeriod.MeasuredEffect(verified, evidence, Map.of()),
                problem);
    }

    /** Returns a run of approximately this many calls, with a stale read that the real checker detects. */
    public static RunRecord invalid(int calls) {
        History history = SampleHistory.of(calls, 7, true);
        CheckResult linearizable = Linearizable.of(Models.named("cas-register")).check(history, Budget.ofDefaults());
        return new RunRecord(
                info(),
                history,
                faults(),
                CheckResult.compose("run", List.of(linearizable, statistics(history), availability(history))),
                List.of(),
                List.of());
    }

    /** Returns a run whose evidence is a G-single cycle, with {@code drawing} as the checker's SVG diagram. */
    public static RunRecord transactions(String drawing) {
        List<Operation> operations = List.of(
                transaction(0, 0, Type.INVOKE, List.of(List.of("append", "x", 1L))),
                transaction(1, 1, Type.INVOKE, List.of(step("r", "x", null), List.of("append", "y", 1L))),
                transaction(2, 0, Type.OK, List.of(List.of("append", "x", 1L))),
                transaction(3, 2, Type.INVOKE, List.of(step("r", "x", null), step("r", "y", null))),
                transaction(4, 1, Type.OK, List.of(List.of("r", "x", List.of()), List.of("append", "y", 1L))),
                transaction(5, 2, Type.OK, List.of(List.of("r", "x", List.of(1L)), List.of("r", "y", List.of()))));
        Evidence evidence = new Evidence(
                Anomaly.of("G-single-realtime"),
                "T1 did not observe T2's append to y although T2 completed before T1 was invoked",
                "Let:\n  T1 = [r x [1], r y []]\n  T2 = [r x [], append y 1]\nThen:\n"
                        + "  - T1 < T2, because T1 did not observe T2's append of 1 to y.\n"
                        + "  - However, T2 < T1, because T2 completed before T1 was invoked: a contradiction!",
                operations.subList(1, 6),
                Map.of("cycle", List.of("rw", "rt")),
                drawing);
        CheckResult elle = CheckResult.invalid(
                "list-append",
                "the history has G-single-realtime, so it is not strictly serializable",
                Map.of(
                        "anomalies", List.of("G-single-realtime"),
                        "not", List.of("strict-serializable"),
                        "alsoNot", List.of("strong-snapshot-isolation")),
                List.of(evidence));
        return new RunRecord(info(), History.of(operations), List.of(), elle, List.of(), List.of());
    }

    private static List<@Nullable Object> step(String f, String key, @Nullable Object value) {
        return Arrays.asList(f, key, value);
    }

    private static Operation transaction(long index, int process, Type type, Object value) {
        return new Operation(index, index * 1_500_000, process, type, "txn", null, value, null);
    }

    public static RunRecord valid(int calls) {
        History history = SampleHistory.of(calls, 3, false);
        return new RunRecord(
                info(),
                history,
                faults(),
                CheckResult.compose(
                        "run",
                        List.of(
                                CheckResult.valid("linearizable", "all 20 keys are linearizable"),
                                statistics(history),
                                availability(history))),
                List.of("Teardown: node n1 did not stop within 5 s and was killed."),
                List.of());
    }

    public static RunRecord unknown() {
        History history = SampleHistory.of(3000, 5, false);
        return new RunRecord(
                info(),
                history,
                faults(),
                CheckResult.compose(
                        "run",
                        List.of(
                                CheckResult.unknown(
                                        "linearizable",
                                        "the 60 s time limit was reached on key 3 after 4,000,000 configurations; 12 of 20 keys are linearizable"),
                                CheckResult.unknown("broken", "the checker failed: IllegalStateException: empty graph"),
                                statistics(history),
                                availability(history))),
                List.of(),
                List.of());
    }

    /** Returns a run without operations. */
    public static RunRecord empty() {
        return new RunRecord(
                info(),
                History.of(List.of()),
                List.of(),
                CheckResult.unknown("run", "nothing was recorded"),
                List.of(),
                List.of());
    }

    /** Returns a crashed run, which has open calls and no verdict. */
    public static RunRecord crashed() {
        RunInfo whole = info();
        RunInfo cut = new RunInfo(
                whole.workload(),
                whole.system(),
                whole.environment(),
                whole.nodes(),
                whole.concurrency(),
                whole.seed(),
                whole.started(),
                null,
                null,
                whole.commandLine(),
                whole.configuration(),
                whole.versions());
        List<Operation> all = SampleHistory.of(3000, 9, false).operations();
        return new RunRecord(
                cut,
                History.of(all.subList(0, 3001)),
                faults(),
                null,
                List.of("The run was interrupted: the last line of history.jsonl is truncated and was skipped."),
                List.of());
    }

    private static CheckResult statistics(History history) {
        return new Statistics().check(history, Budget.ofDefaults());
    }

    private static CheckResult availability(History history) {
        return Availability.ofNodes(NODES, 10).check(history, Budget.ofDefaults());
    }
}
