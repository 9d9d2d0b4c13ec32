package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.ClusterClient;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.system.ClientContext;
import io.schism.checkers.Verdict;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreResponse;
import io.schism.checkers.store.StoreResponse.WatchResponse;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.RevisionedStore;
import io.schism.workloads.client.WatchableStore;
import io.schism.workloads.memory.Bug;
import io.schism.workloads.memory.MemoryCluster;
import io.schism.workloads.spi.catalog.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code store} workload on a user's cluster, whose client implements a typed capability. */
@Timeout(120)
class TypedClientIT {
    @TempDir
    Path runs;

    @Test
    void detectsStaleReads() {
        ClusterTest.TestResult outcome = test(new Store(Bug.STALE_READS)).run();

        assertThat(outcome.result().verdict())
                .as(ClusterTest.explanation(outcome))
                .isEqualTo(Verdict.INVALID);
    }

    @Test
    void passesACorrectStore() {
        assertThat(test(new Store(Bug.NONE)).verify().record().history().invocations())
                .isPositive();
    }

    @Test
    void blamesATypedClientThatAlwaysThrows() {
        ClusterTest test = test(registers(() -> {
            throw new ClassCastException("a mistake");
        }));

        assertThatThrownBy(test.workload("register")::run)
                .isInstanceOf(AdapterException.class)
                .hasMessageContaining("a mistake");
    }

    @Test
    void passesCorrectRegistersAfterTheirTrial() {
        KeyValue node = MemoryCluster.with(Bug.NONE).open(0).require(KeyValue.class);

        assertThat(test(registers(() -> node)).workload("register").run().verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void namesTheMissingCapability() {
        assertThatThrownBy(() -> test(new ToyStore(false)).run())
                .hasMessageStartingWith("workload (store) requires RevisionedStore, which ToyStore does not support");
    }

    @Test
    void rejectsASharedClusterThatMayHoldKeys() {
        assertThatThrownBy(() -> test(new Store(Bug.NONE)).running().run())
                .hasMessageContaining("needs an empty cluster");
    }

    private ClusterTest test(Cluster cluster) {
        return ClusterTest.of(cluster)
                .workload("store")
                .rate(400)
                .timeLimit(Duration.ofSeconds(2))
                .seed(1)
                .runs(runs);
    }

    private static Cluster registers(Supplier<KeyValue> store) {
        final class Registers implements ClusterClient, KeyValue {
            @Override
            public synchronized Optional<Versioned> get(String key) {
                return store.get().get(key);
            }

            @Override
            public synchronized long put(String key, String value) {
                return store.get().put(key, value);
            }

            @Override
            public synchronized boolean compareAndSet(String key, String expected, String replacement) {
                return store.get().compareAndSet(key, expected, replacement);
            }

            @Override
            public Object invoke(String operation, List<Object> arguments) {
                throw new IllegalArgumentException(operation);
            }
        }
        Registers shared = new Registers();
        return new Cluster() {
            @Override
            public void start() {}

            @Override
            public int nodes() {
                return 1;
            }

            @Override
            public Set<Class<?>> capabilities() {
                return Set.of(KeyValue.class);
            }

            @Override
            public ClusterClient client() {
                return shared;
            }
        };
    }

    private static final class Store implements Cluster {
        private final MemoryCluster memory;

        Store(Bug bug) {
            memory = MemoryCluster.with(bug);
        }

        @Override
        public void start() {}

        @Override
        public int nodes() {
            return memory.nodes();
        }

        @Override
        public Set<Class<?>> capabilities() {
            return Set.of(RevisionedStore.class, WatchableStore.class);
        }

        @Override
        public ClusterClient client() {
            return new StoreClient();
        }

        private final class StoreClient implements ClusterClient, WatchableStore {
            private WatchableStore node;

            @Override
            public void open(ClientContext context) {
                assertThat(context.workload()).contains("store");
                assertThat(context.timeout()).isEqualTo(Workloads.named("store").defaultCallTimeout());
                node = memory.open(context.environment().nodes().indexOf(context.node()))
                        .require(WatchableStore.class);
            }

            @Override
            public StoreResponse execute(StoreRequest request) {
                synchronized (memory) {
                    return node.execute(request);
                }
            }

            @Override
            public WatchStream watch(long from) {
                WatchStream events = node.watch(from);
                return new WatchStream() {
                    @Override
                    public Optional<WatchResponse> next(Duration timeout) {
                        synchronized (memory) {
                            return events.next(timeout);
                        }
                    }

                    @Override
                    public void close() {
                        events.close();
                    }
                };
            }

            @Override
            public Object invoke(String operation, List<Object> arguments) {
                throw new IllegalArgumentException(operation);
            }
        }
    }
}
