package io.schism.core.spi.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.api.spi.client.AdapterException;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.plugin.ClusterProvider;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs adapters with mistakes, and systems with failures, through the trial that precedes their workload. */
@Timeout(120)
class OperationTrialIT {
    private final Map<Object, Object> values = new HashMap<>();
    private final AtomicBoolean ready = new AtomicBoolean(true);
    private Duration readyTimeout = Duration.ofSeconds(1);

    @TempDir
    Path runs;

    private interface Adapter {
        @Nullable Object invoke(String node, String operation, List<Object> arguments) throws Exception;
    }

    @Test
    void stopsWithTheStackTraceOfAnAdapterThatAlwaysThrows() {
        RuntimeException mistake = new ClassCastException("a mistake");

        assertThatThrownBy(() -> run("register", (node, operation, arguments) -> {
                    throw mistake;
                }))
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("the adapter failed", "before any fault", "a mistake")
                .cause()
                .isSameAs(mistake);
        assertThat(RunStore.at(runs).runs().get(0).adapterErrorFile())
                .content()
                .contains("ClassCastException: a mistake", "at " + getClass().getName());
    }

    @Test
    void stopsIfOnlyOneOperationThrows() {
        assertThatThrownBy(() -> run("register", failing("cas", new IOException("HTTP 400"))))
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("no node served cas of register", "HTTP 400");
    }

    @Test
    void stopsIfOneOperationIsRefusedWhileOtherWritesSucceed() {
        assertThatThrownBy(() -> run("register", failing("cas", new NotAppliedException("unknown operation"))))
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("no node served cas", "implement this operation");
    }

    @Test
    void stopsIfAReadOfAWrittenValueHasTheWrongType() {
        assertThatThrownBy(() -> run("register", (node, operation, arguments) -> {
                    Object response = register(operation, arguments);
                    return operation.equals("read") && response != null ? response.toString() : response;
                }))
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("returned the String", "for read of register; return a number");
    }

    @Test
    void stopsIfOnlyAReadOfAWrittenValueThrows() {
        AtomicBoolean first = new AtomicBoolean(true);

        assertThatThrownBy(() -> run("register", (node, operation, arguments) -> {
                    if (operation.equals("read") && !first.getAndSet(false)) {
                        throw new ClassCastException("a mistake");
                    }
                    return register(operation, arguments);
                }))
                .isInstanceOf(AdapterException.class)
                .hasMessageContainingAll("no node served read of register", "a mistake");
    }

    @Test
    void stopsIfATransactionHasTheWrongShape() {
        assertThatThrownBy(() -> run("append", (node, operation, arguments) -> true))
                .isInstanceOf(AdapterException.class)
                .hasMessageContaining("txn must return a list");
    }

    @Test
    void acceptsFollowersThatRefuseOrThrow() {
        RunOutcome outcome = run("register", (node, operation, arguments) -> switch (node) {
            case "n1" -> throw NotAppliedException.notLeader("ask n3");
            case "n2" -> throw new IOException("not the leader");
            default -> register(operation, arguments);
        });

        assertThat(outcome.combined().find("workload")).isEmpty();
        assertThat(outcome.record().history().operations()).anyMatch(call -> call.type() == Operation.Type.OK);
    }

    @Test
    void waitsForASlowStartBeforeTheClockStarts() {
        readyTimeout = Duration.ofMinutes(1);
        AtomicInteger calls = new AtomicInteger();

        RunOutcome outcome = run("register", (node, operation, arguments) -> {
            if (calls.incrementAndGet() <= 30) {
                throw new NotAppliedException("starting");
            }
            return register(operation, arguments);
        });

        assertThat(outcome.result().verdict()).isEqualTo(Verdict.VALID);
        assertThat(outcome.record().history().operations())
                .noneMatch(call -> String.valueOf(call.error()).contains("starting"));
    }

    @Test
    void leavesASystemThatRefusesEverythingToTheRun() {
        assertUnserved(run("register", (node, operation, arguments) -> {
            throw new NotAppliedException("no quorum");
        }));
    }

    @Test
    void leavesAnOperationThatTimesOutToTheRun() {
        assertUnserved(run("register", failing("cas", new SocketTimeoutException("read timed out"))));
    }

    @Test
    void doesNotBlameTheAdapterIfItsRequestStopsTheNodes() {
        assertUnserved(run("register", (node, operation, arguments) -> {
            ready.set(false);
            throw new NullPointerException("no response");
        }));
    }

    @Test
    void recordsTheWritesOfTheTrialEvenIfTheirResponseIsLost() {
        Map<Object, Long> sums = new ConcurrentHashMap<>();
        AtomicBoolean first = new AtomicBoolean(true);
        Adapter counter = (node, operation, arguments) -> {
            long sum = sums.merge(arguments.get(0), operation.equals("add") ? (Long) arguments.get(1) : 0, Long::sum);
            if (operation.equals("add") && first.getAndSet(false)) {
                throw new SocketTimeoutException("the response was lost");
            }
            return sum;
        };

        assertThat(run("counter", counter).result().verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void countsAViolationThatOnlyTheTrialSees() {
        AtomicBoolean first = new AtomicBoolean(true);

        RunOutcome outcome = run(
                "register",
                (node, operation, arguments) ->
                        operation.equals("read") && first.getAndSet(false) ? 99 : register(operation, arguments));

        assertThat(outcome.result().verdict()).isEqualTo(Verdict.INVALID);
    }

    private static void assertUnserved(RunOutcome outcome) {
        assertThat(outcome.result().verdict()).isNotEqualTo(Verdict.VALID);
        assertThat(outcome.combined().find("workload").orElseThrow().reason()).contains("no node served");
    }

    private Adapter failing(String failing, Exception error) {
        return (node, operation, arguments) -> {
            if (operation.equals(failing)) {
                throw error;
            }
            return register(operation, arguments);
        };
    }

    private synchronized @Nullable Object register(String operation, List<Object> arguments) {
        Object key = arguments.get(0);
        return switch (operation) {
            case "read" -> values.get(key);
            case "cas" -> values.replace(key, arguments.get(1), arguments.get(2));
            default -> values.put(key, arguments.get(1));
        };
    }

    private RunOutcome run(String workload, Adapter adapter) {
        Cluster cluster = new Cluster() {
            @Override
            public void start() {}

            @Override
            public int nodes() {
                return 3;
            }

            @Override
            public boolean ready(String node) {
                return ready.get();
            }

            @Override
            public ClusterClient client() {
                return new ClusterClient() {
                    private String node = "";

                    @Override
                    public void open(String name) {
                        node = name;
                    }

                    @Override
                    public @Nullable Object invoke(String operation, List<Object> arguments) throws Exception {
                        return adapter.invoke(node, operation, arguments);
                    }
                };
            }
        };
        RunConfiguration configuration = RunConfiguration.builder()
                .system(ClusterProvider.of(cluster, false))
                .workload(workload)
                .timeLimit(Duration.ofSeconds(1))
                .readyTimeout(readyTimeout)
                .callTimeout(Duration.ofSeconds(10))
                .seed(1)
                .runs(runs)
                .build();
        return new TestRun(configuration, line -> {}).execute();
    }
}
