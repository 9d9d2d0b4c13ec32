package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.api.workload.ModelWorkload;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.ErrorKind;
import io.schism.core.spi.plugin.ClusterEnvironment;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.results.spi.run.RecordedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ClusterTestIT {
    @TempDir
    Path runs;

    @Test
    void reportsStaleReadsWithCounterexample() {
        assertThatThrownBy(() -> test(new ToyStore(true)).workload("register").verify())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("INVALID  register on ToyStore")
                .hasMessageContaining("✗ process ")
                .hasMessageContaining(": read → ")
                .hasMessageContaining("report.html");
    }

    @Test
    void reportsValidWhenReadsGoToThePrimary() {
        ClusterTest.TestResult outcome =
                test(new ToyStore(false)).workload("register").run();

        assertThat(outcome.result().verdict())
                .as(ClusterTest.explanation(outcome))
                .isEqualTo(Verdict.VALID);
    }

    /** Its control is {@link #reportsValidWhenReadsGoToThePrimary}. */
    @Test
    void reportsInvalidWhenAnAssertionOfTheClientFails() {
        ToyStore store = new ToyStore(false);
        AtomicLong calls = new AtomicLong();
        Cluster asserting = new Cluster() {
            @Override
            public void start() throws Exception {
                store.start();
            }

            @Override
            public int nodes() {
                return store.nodes();
            }

            @Override
            public ClusterClient client() {
                ClusterClient client = store.client();
                return new ClusterClient() {
                    @Override
                    public void open(String node) throws Exception {
                        client.open(node);
                    }

                    @Override
                    public @Nullable Object invoke(String operation, List<Object> arguments) throws Exception {
                        assertThat(calls.incrementAndGet()).as("my invariant").isNotEqualTo(25);
                        return client.invoke(operation, arguments);
                    }
                };
            }
        };

        assertThatThrownBy(() -> test(asserting).workload("register").verify())
                .isInstanceOf(AssertionError.class)
                .hasMessageContainingAll("INVALID", "Failed assertion: ", "my invariant", "report.html");
    }

    @Test
    void verifiesKillsByProbingNodes() {
        ClusterTest.TestResult outcome = test(new ToyStore(false))
                .faults("kill")
                .faultInterval(Duration.ofSeconds(1))
                .seed(3)
                .run();

        assertThat(outcome.result().verdict())
                .as(ClusterTest.explanation(outcome))
                .isNotEqualTo(Verdict.INVALID);
        assertThat(outcome.record().faults()).anyMatch(fault -> fault.verified());
        // The client throws NotAppliedException for a dead node, which must not count as a response from that node.
        assertThat(RecordedCall.of(outcome.record().history()))
                .filteredOn(call -> call.errorKind() == ErrorKind.NOT_APPLIED)
                .isNotEmpty()
                .noneMatch(RecordedCall::served);
    }

    @Test
    void namesMissingMethodsWhenFaultIsUnsupported() {
        assertThatThrownBy(() -> test(new ToyStore(false)).faults("partition"))
                .hasMessage("fault partition requires ToyStore to implement Partitionable");
    }

    @Test
    void reportsExceptionFromReadyIfTheClusterDoesNotStart() {
        Cluster broken = new Cluster() {
            @Override
            public void start() {}

            @Override
            public boolean ready(String node) {
                throw new IllegalStateException("no port for " + node);
            }

            @Override
            public ClusterClient client() {
                throw new UnsupportedOperationException();
            }
        };

        Database system = ClusterProvider.of(broken, false).create(SystemOptions.local(Map.of(), Optional.empty()));

        assertThatThrownBy(() -> Readiness.await(new ClusterEnvironment(broken, false), system, Duration.ZERO))
                .hasMessageEndingWith("(last error for n1: java.lang.IllegalStateException: no port for n1)");
    }

    @Test
    void checksOwnWorkloadThroughTheSystemsClient() {
        ModelWorkload<ClusterClient, List<Long>> stack = ModelWorkload.of("stack", List.<Long>of(), ClusterClient.class)
                .write(
                        "push",
                        any -> (long) any.upTo(4),
                        (client, key, number) -> client.invoke("push", List.of(key, number)),
                        (numbers, number) -> Stream.concat(Stream.of(number), numbers.stream())
                                .toList())
                .update(
                        "pop",
                        (client, key) -> client.invoke("pop", List.of(key)),
                        numbers -> numbers.stream().skip(1).toList(),
                        numbers -> numbers.stream().findFirst());

        test(new Stacks(false)).workload(stack).verify();
        assertThat(test(new Stacks(true))
                        .workload(stack.independentKeys())
                        .run()
                        .result()
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThatThrownBy(
                        () -> test(new Stacks(false)).running().workload(stack).run())
                .hasMessageContaining("needs an empty cluster");
    }

    @Test
    void usesFreshKeysWhenSeedIsRepeated() {
        ToyStore store = new ToyStore(false);
        store.start();
        for (int i = 0; i < 2; i++) {
            ClusterTest.TestResult outcome =
                    test(store).running().workload("register").seed(7).run();
            assertThat(outcome.result().verdict())
                    .as(ClusterTest.explanation(outcome))
                    .isEqualTo(Verdict.VALID);
        }
        store.stop();
    }

    @Test
    void acceptsDecreasingAndNonNumericIds() {
        AtomicLong last = new AtomicLong();
        for (LongFunction<Object> idFormat :
                List.<LongFunction<Object>>of(number -> 1_000_000 - number, number -> "id-" + number)) {
            ClusterTest.TestResult outcome = test(new Cluster() {
                        @Override
                        public void start() {}

                        @Override
                        public ClusterClient client() {
                            return (operation, arguments) -> idFormat.apply(last.incrementAndGet());
                        }
                    })
                    .workload("unique-ids")
                    .run();
            assertThat(outcome.result().verdict())
                    .as(ClusterTest.explanation(outcome))
                    .isEqualTo(Verdict.VALID);
        }
    }

    private ClusterTest test(Cluster cluster) {
        return ClusterTest.of(cluster).timeLimit(Duration.ofSeconds(4)).runs(runs);
    }

    /** A single node with one stack per key. The seeded bug pops the oldest element. */
    private record Stacks(boolean seededBug, Map<String, Deque<Long>> all) implements Cluster {
        private Stacks(boolean seededBug) {
            this(seededBug, new ConcurrentHashMap<>());
        }

        @Override
        public void start() {}

        @Override
        public ClusterClient client() {
            return (operation, arguments) -> {
                Deque<Long> stack = all.computeIfAbsent((String) arguments.get(0), key -> new ArrayDeque<>());
                synchronized (Objects.requireNonNull(stack)) {
                    if (operation.equals("push")) {
                        stack.push((Long) arguments.get(1));
                        return null;
                    }
                    return seededBug ? stack.pollLast() : stack.poll();
                }
            };
        }
    }
}
