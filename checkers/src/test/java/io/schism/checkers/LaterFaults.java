package io.schism.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.CombinedChecker;
import io.schism.checkers.spi.history.FaultTimeline.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asserts that a fault that begins after a violation never removes it. */
public final class LaterFaults {
    private static final List<String> FAMILIES = List.of("""
            partition flap packet reset kill terminate pause freeze restart cpu-throttle memory wipe clock
            disk corrupt-file power membership leadership lag maintenance upgrade restore stall aborted
            """.split("\\s+"));

    private static final List<String> NODES = List.of("n1", "n2", "n3", "n4", "n5");
    private static final long STEP = 1_000_000;

    private LaterFaults() {}

    /**
     * Appends a fault of each family on all nodes to an invalid history, and asserts that the checker still reports the
     * same anomalies: as a whole while the fault is active, and incrementally after it is healed. Does the same with a
     * harness failure.
     */
    public static void assertKeepViolations(Checker checker, History history) {
        CheckResult original = checker.check(history, Budget.ofDefaults());
        assertThat(original.verdict()).as(original.reason()).isEqualTo(Verdict.INVALID);
        for (String family : families(history)) {
            History active = append(history, family, Phase.BEGUN);
            assertKept(original, checker.check(active, Budget.ofDefaults()), "an active " + family);
            assertKept(original, incrementally(checker, append(active, family, Phase.HEALED)), "a healed " + family);
        }
        if (original.firstViolationTime().isPresent()) {
            History failed = append(history, "harness", Phase.HARNESS_FAILED);
            assertKept(original, incrementally(checker, failed), "a harness");
        }
    }

    /** Checks a history and, if it is invalid, asserts that later faults keep it so. */
    public static CheckResult check(Checker checker, History history) {
        CheckResult result = checker.check(history, Budget.ofDefaults());
        if (result.verdict() == Verdict.INVALID) {
            assertKeepViolations(checker, history);
        }
        return result;
    }

    /** Returns all families or, in a plain {@code mvn verify}, a sixth of them, which varies with the history. */
    private static List<String> families(History history) {
        int stride = Boolean.getBoolean("schism.quick") ? 6 : 1;
        return IntStream.iterate(history.size() % stride, at -> at < FAMILIES.size(), at -> at + stride)
                .mapToObj(FAMILIES::get)
                .toList();
    }

    private static CheckResult incrementally(Checker checker, History history) {
        IncrementalCheck check = new CombinedChecker("run", List.of(checker), List.of())
                .start(Budget.ofDefaults(), HistoryArchive.of(history));
        history.operations().forEach(check::accept);
        return check.finish();
    }

    private static void assertKept(CheckResult original, CheckResult later, String fault) {
        String change = "after " + fault + " fault, \"" + original.reason() + "\" became \"" + later.reason() + "\"";
        assertThat(later.verdict()).as("%s", change).isEqualTo(Verdict.INVALID);
        assertThat(anomalies(later))
                .as("%s", change)
                .containsAll(anomalies(original).toList());
    }

    private static Stream<String> anomalies(CheckResult result) {
        return Stream.concat(
                result.evidence().stream().map(found -> found.anomaly().id()),
                result.parts().stream().flatMap(LaterFaults::anomalies));
    }

    private static History append(History history, String family, Phase phase) {
        List<Operation> operations = new ArrayList<>(history.operations());
        long index = operations.stream().mapToLong(Operation::index).max().orElse(-1) + 1;
        long time = operations.stream().mapToLong(Operation::time).max().orElse(0) + STEP;
        Map<String, Object> value = Map.of(
                "id",
                Long.MAX_VALUE,
                "phase",
                phase.id(),
                "variant",
                family.equals("disk") ? "full" : "all",
                "targets",
                NODES);
        operations.add(new Operation(index, time, Operation.NEMESIS, Operation.Type.INFO, family, null, value, null));
        return History.of(operations);
    }
}
