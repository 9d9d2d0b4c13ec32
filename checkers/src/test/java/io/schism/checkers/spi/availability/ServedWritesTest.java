package io.schism.checkers.spi.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Downtime;
import io.schism.checkers.spi.availability.AvailabilityMetrics.Part;
import io.schism.checkers.spi.history.GeneratedCall;
import io.schism.checkers.spi.liveness.Outages;
import io.schism.checkers.spi.liveness.Outages.Requests;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Process {@code p} runs on node {@code p mod 3}. Times are in milliseconds. */
class ServedWritesTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final Map<String, Object> GUARDED = Map.of(
            "then", List.of(List.of("put", Map.of("key", "k"))), "else", List.of(List.of("get", Map.of("key", "k"))));

    private final List<Operation> operations = new ArrayList<>();

    /** The ways in which a write does nothing. */
    @SuppressWarnings("ImmutableEnumChecker") // the values are immutable collections
    enum Declined {
        CAS("cas", List.of(1L, 2L), null, "value did not match"),
        LOCK("acquire", null, null, "lock is held by another process"),
        GUARD("txn", GUARDED, Map.of("succeeded", false, "responses", List.of(Map.of("count", 1L))), null),
        DELETE("delete", Map.of("key", "k"), Map.of("deleted", 0L), null),
        DEQUEUE("dequeue", null, null, null);

        private final String f;
        private final @Nullable Object request;
        private final @Nullable Object response;
        private final @Nullable String error;

        Declined(String f, @Nullable Object request, @Nullable Object response, @Nullable String error) {
            this.f = f;
            this.request = request;
            this.response = response;
            this.error = error;
        }
    }

    @ParameterizedTest
    @EnumSource
    void declinedWritesDoNotHideFailingOnes(Declined kind) {
        write(0, 0, 1, null);
        for (long time = 100; time < 7_000; time += 100) {
            decline(0, time, kind);
            write(3, time + 10, time + 11, "unavailable");
        }
        write(0, 7_000, 7_001, null);

        assertThat(outage()).isEqualTo(7_000);
    }

    @ParameterizedTest
    @EnumSource
    void declinedWritesAloneAreNoOutage(Declined kind) {
        write(0, 0, 1, null);
        for (long time = 100; time < 7_000; time += 100) {
            decline(0, time, kind);
        }
        write(0, 7_000, 7_001, null);

        assertThat(outage()).isEqualTo(100);
    }

    @ParameterizedTest
    @CsvSource({"true, 7000", "false, 100"})
    void declinedWriteOfAModelIsAnOutageIfItIsUnconditional(boolean unconditional, double outage) {
        Object call = new GeneratedCall(false, unconditional, null, 1).toJson();
        for (long time = 0; time <= 7_000; time += 100) {
            boolean applied = time % 7_000 == 0;
            add(time, 0, Type.INVOKE, "increment", call, null);
            add(time + 1, 0, applied ? Type.OK : Type.FAIL, "increment", call, applied ? null : "conflict: aborted");
        }

        assertThat(outage()).isEqualTo(outage);
    }

    @Test
    void transactionWhoseGuardHeldIsServed() {
        for (long time = 0; time < 7_000; time += 100) {
            add(time, 0, Type.INVOKE, "txn", GUARDED, null);
            add(time + 1, 0, Type.OK, "txn", Map.of("succeeded", true, "responses", List.of(Map.of())), null);
            write(3, time + 10, time + 11, "unavailable");
        }

        assertThat(outage()).isEqualTo(100);
    }

    @Test
    void declinedWritesDoNotHideAWriteThatWaits() {
        write(0, 0, 1, null);
        write(3, 2, 7_001, null);
        for (long time = 100; time < 7_000; time += 100) {
            decline(0, time, Declined.CAS);
        }

        assertThat(outage()).isEqualTo(7_000);
    }

    @Test
    void heldLockIsAnOutageOnlyIfAMajorityFails() {
        assertThat(outageOfHeldLock("held", "unavailable")).isLessThan(110);
        assertThat(outageOfHeldLock("not-leader", "not-leader")).isLessThan(110);
        assertThat(outageOfHeldLock("unavailable", "unavailable")).isEqualTo(7_000);
    }

    /** The first node declines every attempt, and the others return these errors. */
    private double outageOfHeldLock(String second, String third) {
        operations.clear();
        write(0, 0, 1, null);
        for (long time = 100; time < 7_000; time += 100) {
            decline(0, time, Declined.LOCK);
            for (int process = 1; process <= 2; process++) {
                add(time + 2, process, Type.INVOKE, "acquire", null, null);
                add(time + 3, process, Type.FAIL, "acquire", null, process == 1 ? second : third);
            }
        }
        write(0, 7_000, 7_001, null);
        return outage();
    }

    @Test
    void declinedWritesDoNotEndTheOutageThatARunProbes() {
        write(0, 0, 1, null);
        for (long time = 100; time < 1_000; time += 100) {
            write(0, time, time + 1, "unavailable");
            decline(0, time + 10, Declined.CAS);
        }
        Outages recorded = new Outages(process -> "n1");
        operations.forEach(recorded::accept);
        Outages probed = recorded.forProbe();
        operations.subList(4, 6).forEach(probed::accept);

        assertThat(recorded.current(Requests.WRITES)).isPresent();
        assertThat(probed.everServed(Requests.WRITES)).isFalse();
    }

    /**
     * Each run has a freeze, in which nodes still decline writes, and a longer period in which every write is declined.
     * The outage is the time between the two writes around the freeze.
     */
    @Test
    void matchesTheFreezeOfGeneratedRuns() {
        for (long seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            operations.clear();
            long frozen = 2_000 + random.nextInt(2_000);
            long thawed = frozen + 1_000 + random.nextInt(7_000);
            long contended = thawed + 2_000;
            long lastBefore = 0;
            long firstAfter = Long.MAX_VALUE;
            for (long time = 0; time < contended + 12_000; time += 5 + random.nextInt(20)) {
                int process = random.nextInt(6);
                if (random.nextBoolean() || (time > contended && time < contended + 10_000)) {
                    decline(process, time, Declined.values()[random.nextInt(Declined.values().length)]);
                } else if (time >= frozen && time < thawed) {
                    write(process, time, time + 1, random.nextBoolean() ? "unavailable" : "not-leader");
                } else {
                    write(process, time, time + 1, null);
                    lastBefore = time < frozen ? time : lastBefore;
                    firstAfter = time < frozen ? firstAfter : Math.min(time, firstAfter);
                }
            }

            assertThat(outage()).as("seed %d", seed).isEqualTo((double) (firstAfter - lastBefore));
        }
    }

    @Test
    void countsOnlyTheDeclinedWritesThatItExcuses() {
        write(0, 0, 1, null);
        decline(0, 100, Declined.LOCK);
        decline(1, 200, Declined.CAS);
        write(0, 300, 301, null);
        decline(0, 400, Declined.CAS);
        write(3, 500, 501, "unavailable");
        write(0, 600, 601, null);

        assertThat(AvailabilityMetrics.in(check()).declinedWritesServed()).isEqualTo(2);
        assertThat(check().reason()).endsWith("; 2 declined writes counted as served");
    }

    @Test
    void rejectedWritesWithoutAPreconditionAreAnOutage() {
        write(0, 0, 1, null);
        for (long time = 100; time < 7_000; time += 100) {
            write(0, time, time + 1, "conflict");
        }
        write(0, 7_000, 7_001, null);

        assertThat(outage()).isEqualTo(7_000);
    }

    @Test
    void measuresAFreezeThatOutlastsTheRetainedWrites() {
        write(0, 0, 1, null);
        for (long time = 100; time < 400_000; time += 100) {
            decline(0, time, Declined.LOCK);
            if (time % 5_000 == 0 && time >= 100_000 && time <= 300_000) {
                write(3, time + 10, time + 11, "unavailable");
            }
        }

        assertThat(outage()).isEqualTo(200_100);
    }

    @Test
    void retainsOnlyRecentWritesWhileALockIsHeld() {
        for (long time = 0; time < 3_600_000; time += 2_000) {
            add(time, 0, Type.INVOKE, "cas", Declined.CAS.request, null);
            add(time + 1_500, 0, Type.FAIL, "cas", null, Declined.CAS.error);
        }
        ServedWrites writes = new ServedWrites(event -> "n1", completion -> {});

        for (int i = 0; i < operations.size(); i++) {
            writes.accept(operations.get(i - i % 2), operations.get(i));
            assertThat(writes.retained()).isLessThan(40);
        }

        assertThat(writes.excused() + writes.retained()).isGreaterThanOrEqualTo(operations.size() / 2);
    }

    /** While it is partitioned, n1 serves reads and fails guards from its own copy. */
    @Test
    void measuresNodesAndFunctionsLikeTheCluster() {
        for (long time = 0; time < 9_000; time += 100) {
            add(time, 0, Type.INVOKE, "read", null, null);
            add(time + 1, 0, Type.OK, "read", 1L, null);
            write(3, time + 2, time + 3, time > 1_000 && time < 8_000 ? "unavailable" : null);
            decline(0, time + 10, Declined.GUARD);
            write(1, time + 5, time + 6, null);
        }
        for (String phase : List.of("begun", "healed")) {
            Map<String, Object> fault = Map.of("id", 1L, "family", "partition", "phase", phase);
            add(phase.equals("begun") ? 1_050 : 7_950, Operation.NEMESIS, Type.INFO, "partition", fault, null);
        }

        Downtime fault = AvailabilityMetrics.in(check()).faults().get(0);

        assertThat(fault.downtimeMs()).isEqualTo(100);
        assertThat(fault.byNode().orElseThrow().values())
                .extracting(Part::downtimeMs)
                .containsExactly(7_000.0, 100.0);

        operations.removeIf(operation -> operation.process() == 1);

        assertThat(AvailabilityMetrics.in(check()).faults().get(0).byF())
                .extractingByKeys("read", "txn", "write")
                .extracting(Part::downtimeMs)
                .containsExactly(100.0, 7_100.0, 7_000.0);
    }

    private CheckResult check() {
        operations.sort(Comparator.comparingLong(Operation::time));
        return Availability.ofNodes(NODES, 6).check(History.of(operations), Budget.ofDefaults());
    }

    private double outage() {
        return Objects.requireNonNull(AvailabilityMetrics.in(check()).longestGapWithMajorityMs());
    }

    private void write(int process, long start, long end, @Nullable String error) {
        add(start, process, Type.INVOKE, "write", 1L, null);
        add(end, process, error == null ? Type.OK : Type.FAIL, "write", 1L, error);
    }

    private void decline(int process, long time, Declined kind) {
        add(time, process, Type.INVOKE, kind.f, kind.request, null);
        add(time + 1, process, kind.error == null ? Type.OK : Type.FAIL, kind.f, kind.response, kind.error);
    }

    private void add(long time, int process, Type type, String f, @Nullable Object value, @Nullable String error) {
        operations.add(new Operation(0, time * 1_000_000, process, type, f, null, value, error));
    }
}
