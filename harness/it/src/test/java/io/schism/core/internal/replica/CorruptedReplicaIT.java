package io.schism.core.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.Await;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.event.RunEvent.ReplicaObserved;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.spi.replica.ReplicaConsistency;
import io.schism.core.internal.event.EventBus;
import io.schism.core.spi.plugin.Plugins;
import io.schism.linux.Requires;
import io.schism.local.internal.LocalEnvironment;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.ObservationLog;
import io.schism.results.spi.store.RunLines;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.spi.client.Replica;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.util.MD5FileUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded-bug tests on real nodes: one replica's files are modified while the node is down. The state hashes must reveal
 * the divergence even if no client reads the data.
 */
@Timeout(600)
class CorruptedReplicaIT {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Node CORRUPTED_NODE = new Node("n3");
    private static final String ORIGINAL_VALUE = "the value that all nodes hold";
    private static final String CORRUPTED_VALUE = "the value that one node holds";

    @TempDir
    Path directory;

    @Test
    void detectsCorruptedEtcdDatabase() throws Exception {
        Requires.etcd();
        Database etcd = Plugins.installed().system("etcd").create();
        try (LocalEnvironment nodes = started(etcd)) {
            write(etcd, nodes, "key", ORIGINAL_VALUE);
            assertThat(check(etcd, nodes, "healthy").verdict()).isEqualTo(Verdict.VALID);

            Path database = data().resolve("member/snap/db");
            Await.until("etcd has committed its batch", () -> holdsTheValue(database));
            nodes.processes().kill(CORRUPTED_NODE);
            corrupt(database);
            nodes.processes().start(CORRUPTED_NODE);

            assertDivergenceDetected(check(etcd, nodes, "damaged"));
        }
    }

    @Test
    void detectsEtcdNodeThatSkippedAnEntry() throws Exception {
        Requires.etcd();
        Database etcd = Plugins.installed().system("etcd").create();
        try (LocalEnvironment nodes = started(etcd)) {
            write(etcd, nodes, "key", ORIGINAL_VALUE);
            Path database = data().resolve("member/snap/db");
            Await.until("etcd has committed its batch", () -> holdsTheValue(database));
            nodes.processes().kill(CORRUPTED_NODE);
            // The killed node may have been the leader, and etcd drops requests that it forwards to a dead leader.
            Await.until("the others have a leader", () -> reads(etcd, nodes));
            write(etcd, nodes, "key", "a change that one node will skip");
            skipUntil(applied(etcd, nodes), database);
            nodes.processes().start(CORRUPTED_NODE);

            CheckResult result = check(etcd, nodes, "skipped");

            assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
            assertThat(result.reason())
                    .matches("Replicas diverged at applied index \\d+: " + "revision 3 on n1, n2 but revision 2 on n3");
        }
    }

    @Test
    void detectsCorruptedRatisSnapshot() throws Exception {
        Database ratis = Plugins.installed().system("ratis").create();
        try (LocalEnvironment nodes = started(ratis)) {
            write(ratis, nodes, "key", ORIGINAL_VALUE);
            assertThat(check(ratis, nodes, "healthy").verdict()).isEqualTo(Verdict.VALID);

            ((Administration) ratis).admin(nodes).perform(Action.SNAPSHOT, CORRUPTED_NODE);
            nodes.processes().kill(CORRUPTED_NODE);
            for (Path snapshot : snapshots()) {
                corrupt(snapshot);
                File file = snapshot.toFile();
                MD5FileUtil.saveMD5File(file, MD5FileUtil.computeMd5ForFile(file));
            }
            nodes.processes().start(CORRUPTED_NODE);
            Readiness.await(nodes, ratis, START_TIMEOUT);
            write(ratis, nodes, "another key", "so that there is a digest after the snapshot");

            assertDivergenceDetected(check(ratis, nodes, "damaged"));
        }
    }

    private static boolean reads(Database system, LocalEnvironment nodes) {
        try (Session session = system.connect(ClientContext.of(nodes, new Node("n1"), Duration.ofSeconds(1)))) {
            return session.capability(KeyValue.class).orElseThrow().get("key").isPresent();
        } catch (StoreException noLeader) {
            return false;
        }
    }

    private static long applied(Database system, LocalEnvironment nodes) {
        try (Session session = system.connect(ClientContext.of(nodes, new Node("n1"), START_TIMEOUT))) {
            return session.capability(Replica.class).orElseThrow().status().appliedIndex();
        }
    }

    /**
     * Overwrites the consistent index in etcd's database file, so that the member skips the log entries up to that
     * index on restart.
     */
    private static void skipUntil(long index, Path database) throws IOException {
        byte[] name = "consistent_index".getBytes(StandardCharsets.US_ASCII);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(database));
        int found = 0;
        for (int i = 0; i + name.length + Long.BYTES <= bytes.capacity(); i++) {
            if (Arrays.equals(bytes.array(), i, i + name.length, name, 0, name.length)) {
                bytes.putLong(i + name.length, index);
                found++;
            }
        }
        assertThat(found).isPositive();
        Files.write(database, bytes.array());
    }

    private static void assertDivergenceDetected(CheckResult result) {
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("the state hashes differ, n1, n2 vs. n3");
    }

    private LocalEnvironment started(Database system) {
        LocalEnvironment nodes =
                LocalEnvironment.create(LocalNodes.layout(3, directory), Optional.empty(), Optional.empty());
        nodes.start(system);
        Readiness.await(nodes, system, START_TIMEOUT);
        return nodes;
    }

    private static void write(Database system, LocalEnvironment nodes, String key, String value) {
        try (Session session = system.connect(ClientContext.of(nodes, new Node("n1"), START_TIMEOUT))) {
            session.capability(KeyValue.class).orElseThrow().put(key, value);
        }
    }

    /** Collects the replicas' state hashes and checks them for divergence. */
    private CheckResult check(Database system, LocalEnvironment nodes, String name) throws IOException {
        Readiness.await(nodes, system, START_TIMEOUT);
        Path file = directory.resolve(name + ".jsonl");
        EventBus events = new EventBus(Duration.ZERO);
        events.useClock(System::nanoTime);
        try (JsonLines lines = new JsonLines(file);
                var stored = events.subscribeDirect(
                        ReplicaObserved.class, event -> lines.append(RunLines.REPLICAS.line(event.observation())));
                ReplicaWatch watch = ReplicaWatch.start(system, nodes, events, 0, false)) {
            watch.conclude(Duration.ZERO);
        }
        return new ReplicaConsistency(ObservationLog.read(file)).check(History.of(List.of()), Budget.ofDefaults());
    }

    private Path data() {
        return directory.resolve("data").resolve(CORRUPTED_NODE.name());
    }

    private List<Path> snapshots() throws IOException {
        try (Stream<Path> files = Files.walk(data())) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .filter(CorruptedReplicaIT::holdsTheValue)
                    .toList();
        }
    }

    private static boolean holdsTheValue(Path file) {
        return text(file).contains(ORIGINAL_VALUE);
    }

    /** Replaces {@link #ORIGINAL_VALUE} in the file with a different value of the same length. */
    private static void corrupt(Path file) throws IOException {
        String text = text(file);
        assertThat(text).contains(ORIGINAL_VALUE);
        Files.writeString(file, text.replace(ORIGINAL_VALUE, CORRUPTED_VALUE), StandardCharsets.ISO_8859_1);
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
