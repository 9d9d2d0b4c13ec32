package io.schism.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.environment.Environment;
import io.schism.api.internal.admin.PinnedSessionFactory;
import io.schism.api.system.ClientContext;
import io.schism.api.system.FaultControls;
import io.schism.api.system.Lifecycle;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.Entry;
import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.StoreRequest;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Part;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.checkers.replay.StoreResponse.GetResult;
import io.schism.checkers.replay.StoreResponse.WatchResponse;
import io.schism.checkers.replay.WatchOptions;
import io.schism.etcd.internal.EtcdProvider;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.local.SharedCluster;
import io.schism.local.internal.LocalEnvironment;
import io.schism.local.internal.LocalLayout;
import io.schism.nemesis.control.ApiServerControl;
import io.schism.nemesis.control.ApiServerControl.Signal;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.nemesis.family.Controls;
import io.schism.process.internal.SearchPath;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.WatchableStore.WatchStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a real Kubernetes API server in front of a real etcd member. */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ApiServersIT {
    private static final String PROGRAM = "kube-apiserver";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    @RegisterExtension
    final SharedCluster<LocalEnvironment> cluster = new SharedCluster<>(
            () -> {
                assumeTrue(SearchPath.find(PROGRAM).isPresent(), "needs a kube-apiserver on the PATH");
                NeedsEtcd.version("3.7");
                return new EtcdProvider()
                        .create(SystemOptions.local(Map.of("api-server", PROGRAM), Optional.of("3.7")));
            },
            directory -> LocalEnvironment.create(LocalLayout.of(1, directory)));

    @Test
    void supportsAllWorkloadOperations() {
        cluster.awaitReady();
        try (Session session = PinnedSessionFactory.of(
                        cluster.system(), cluster.environment(), "register", CALL_TIMEOUT)
                .open(0)) {
            ApiSession store = session.require(ApiSession.class);
            KeyRange all = KeyRange.prefix(ApiObject.KEY_PREFIX);
            long created =
                    store.execute(ifUnchanged(0, new Put(key("a"), "v1"))).revision();
            long updated =
                    store.execute(ifUnchanged(created, new Put(key("a"), "v2"))).revision();
            for (Txn late : List.of(
                    ifUnchanged(0, new Put(key("a"), "v3")),
                    ifUnchanged(created, new Put(key("a"), "v4")),
                    ifUnchanged(created, new Delete(key("a"))))) {
                assertThatThrownBy(() -> store.execute(late)).hasMessage("the object has changed");
            }
            store.execute(new Put(key("b"), "v5"));
            store.execute(new Put(key("c"), "v6"));
            store.execute(new Put(key("c"), "v7"));
            GetResult streamed = store.stream(all);
            GetResult first = (GetResult) store.execute(new Get(all, 0, 2, null, Part.ENTRIES, false));
            long deleted =
                    store.execute(ifUnchanged(updated, new Delete(key("a")))).revision();
            GetResult second = (GetResult) store.execute(new Get(all, first.revision(), 2, null, Part.ENTRIES, false));

            List<Entry> stored = events(store.watch(created + 1), deleted);
            assertThat(stored).extracting(Entry::value).containsExactly("v2", "v5", "v6", "v7", null);
            assertThat(events(store.watch(created + 1, new WatchOptions(all, false, 0)), deleted))
                    .isEqualTo(stored);
            assertThat(streamed.entries()).containsExactly(stored.get(0), stored.get(1), stored.get(3));
            assertThat(first.entries()).isEqualTo(stored.subList(0, 2));
            assertThat(first.more()).isTrue();
            assertThat(second.entries()).containsExactly(stored.get(3));
            assertThat(second.more()).isFalse();
        }
    }

    @Test
    void isUnhealthyWhilePausedAndRestartsAfterKill() {
        cluster.awaitReady();
        Node node = new Node("n1");
        ApiServerControl servers = apiServerControl();
        long pid = servers.pid(node).orElseThrow();

        servers.signal(pid, Signal.STOP);
        assertThat(servers.state(pid)).isEqualTo(State.PAUSED);
        assertThat(cluster.system().ready(ClientContext.of(cluster.environment(), node, Duration.ofSeconds(1))))
                .isFalse();
        servers.signal(pid, Signal.CONT);
        cluster.awaitReady();

        servers.signal(pid, Signal.KILL);
        assertThat(servers.state(pid)).isEqualTo(State.DEAD);
        cluster.awaitReady();
        assertThat(servers.pid(node).map(servers::state)).contains(State.RUNNING);
    }

    @Test
    void removesProcessesAndFilesOnClose() throws IOException {
        cluster.awaitReady();
        assertThat(files()).isNotEmpty();

        Lifecycle.of(cluster.system()).finish();

        assertThat(files()).isEmpty();
        assertThat(ProcessHandle.current().descendants().map(each -> each.info().command()))
                .noneMatch(command ->
                        command.filter(path -> path.endsWith(PROGRAM)).isPresent());
        cluster.close();
    }

    private static List<Path> files() throws IOException {
        String prefix = "schism-api-" + ProcessHandle.current().pid() + "-";
        try (Stream<Path> all = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
            return all.filter(path -> path.getFileName().toString().startsWith(prefix))
                    .toList();
        }
    }

    private static String key(String name) {
        return ApiObject.KEY_PREFIX + name;
    }

    private static Txn ifUnchanged(long revision, StoreRequest write) {
        return Txn.of(write).onlyIf(Comparison.modRevisionIs(key("a"), revision));
    }

    /** Returns the events of a watch up to a revision, and closes it. */
    private static List<Entry> events(WatchStream watch, long upTo) {
        List<Entry> events = new ArrayList<>();
        long end = System.nanoTime() + CALL_TIMEOUT.toNanos();
        try (watch) {
            for (long revision = 0; revision < upTo; ) {
                assertThat(System.nanoTime())
                        .as("the watch delivered %s", events)
                        .isLessThan(end);
                Optional<WatchResponse> batch = watch.next(Duration.ofSeconds(1));
                batch.ifPresent(next -> events.addAll(next.changes()));
                revision = batch.map(WatchResponse::revision).orElse(revision);
            }
        }
        return events;
    }

    private ApiServerControl apiServerControl() {
        Environment environment = cluster.environment();
        Controls.Builder controls = Controls.builder(null, environment.processes(), environment.network());
        ((FaultControls) cluster.system()).addControls(environment, controls);
        return controls.build().get(Control.API_SERVERS);
    }
}
