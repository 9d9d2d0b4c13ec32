package io.schism.workloads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.WrittenKeys;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.generate.Simulation;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.memory.SimulatedRun;
import io.schism.workloads.spi.DerivedWorkload;
import io.schism.workloads.spi.catalog.Workloads;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class RacingWritesTest {
    private static final int NODES = 3;
    private static final int THREADS = 4 * NODES;

    @ParameterizedTest
    @CsvSource({"20, 120", "0, 8"})
    @Tag("slow")
    void detectsNonAtomicCompareAndSetAtLowAndUnlimitedRates(int rate, int seconds) {
        assertDetectsNonAtomicCompareAndSet(options(rate, seconds));
    }

    @Test
    void detectsNonAtomicCompareAndSetWhenFollowersRefuse() {
        assertDetectsNonAtomicCompareAndSet(options(400, 8));
    }

    private static void assertDetectsNonAtomicCompareAndSet(WorkloadOptions options) {
        assertThat(verdict(new LeaderOnlyRegister(false), options)).isEqualTo(Verdict.INVALID);
        assertThat(verdict(new LeaderOnlyRegister(true), options)).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "register",
                "versioned-register",
                "append",
                "wr",
                "set",
                "counter",
                "unique-ids",
                "queue",
                "bank",
                "saga",
                "election"
            })
    void sendsConflictingWritesToOneNodeAtOnceUnderARateLimit(String workload) {
        List<Operation> sent = invocations(workload, options(50, 30));

        assertThat(IntStream.range(1, sent.size()).filter(i -> race(sent.get(i - 1), sent.get(i))))
                .hasSizeGreaterThan(10);
    }

    @Test
    void racesInMixesOfStore() {
        for (String name : List.of("watch", "kubernetes")) {
            List<Operation> sent =
                    SimulatedRun.run(Workloads.named(name), options(50, 30), MemoryCluster.with(Bug.NONE))
                            .operations()
                            .stream()
                            .filter(call -> call.type() == Operation.Type.INVOKE)
                            .toList();

            assertThat(IntStream.range(1, sent.size()).filter(i -> race(sent.get(i - 1), sent.get(i))))
                    .as(name)
                    .hasSizeGreaterThan(10);
        }
    }

    @Test
    void keepsTheRateAndTheShareOfReads() {
        List<Operation> sent = invocations("register", options(400, 50));

        assertThat(sent.size()).isCloseTo(20_000, withinPercentage(2));
        assertThat(sent.stream().filter(call -> call.f().equals("read")).count())
                .isCloseTo(10_000, withinPercentage(3));
    }

    @Test
    void neverBlocksAReaderOfRegistersWithAWrite() {
        assertThat(invocations("register", options(400, 5)))
                .allMatch(call -> call.f().equals("read") == call.process() % (2 * NODES) < NODES);
    }

    private static boolean race(Operation first, Operation second) {
        return first.time() == second.time()
                && first.process() % NODES == second.process() % NODES
                && WrittenKeys.of(first).conflictsWith(WrittenKeys.of(second));
    }

    private static List<Operation> invocations(String workload, WorkloadOptions options) {
        return Simulation.perfect(THREADS).invocations(Workloads.named(workload).pacedGenerator(options));
    }

    private static Verdict verdict(Workload workload, WorkloadOptions options) {
        return SimulatedRun.check(workload, SimulatedRun.run(workload, options, MemoryCluster.with(Bug.NONE)))
                .verdict();
    }

    private static WorkloadOptions options(int rate, int seconds) {
        return WorkloadOptions.builder()
                .nodes(NODES)
                .concurrency(THREADS)
                .rate(rate)
                .timeLimit(Duration.ofSeconds(seconds))
                .build();
    }

    /** Registers that only n1 serves. Unless it is atomic, a compare-and-set is a read followed by a write. */
    private record LeaderOnlyRegister(boolean atomic) implements DerivedWorkload {
        @Override
        public SessionWorkload original() {
            return Workloads.named("register");
        }

        @Override
        public String name() {
            return original().name();
        }

        @Override
        public List<Class<?>> requiredCapabilities() {
            return original().requiredCapabilities();
        }

        @Override
        public Client open(SessionFactory stores, int node) {
            return node == 0
                    ? client(stores.open(node))
                    : new Scripted(call -> Outcome.refused(ErrorKind.NOT_LEADER, "ask n1"));
        }

        @Override
        public Client client(Session session) {
            Client leader = original().client(session);
            return new Scripted(call -> {
                if (atomic || !(call.value() instanceof List<?> cas)) {
                    return leader.invoke(call);
                }
                if (!cas.get(0).equals(leader.invoke(step(call, "read", null)).value())) {
                    return Outcome.fail("value did not match");
                }
                leader.invoke(step(call, "write", cas.get(1)));
                return Outcome.ok(cas);
            });
        }

        private static Operation step(Operation call, String f, Object value) {
            return new Operation(call.index(), call.time(), call.process(), call.type(), f, call.key(), value, null);
        }
    }

    private record Scripted(Function<Operation, Outcome> script) implements Client {
        @Override
        public Outcome invoke(Operation call) {
            return script.apply(call);
        }

        @Override
        public boolean readOnly(Operation call) {
            return call.f().equals("read");
        }
    }
}
