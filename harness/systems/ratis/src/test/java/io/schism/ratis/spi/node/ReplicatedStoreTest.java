package io.schism.ratis.spi.node;

import static io.schism.ratis.spi.node.HashingStore.encode;
import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.Application;
import io.schism.checkers.store.Entry;
import io.schism.checkers.store.KeyRange;
import io.schism.checkers.store.StoreRequest;
import io.schism.checkers.store.StoreRequest.Get;
import io.schism.checkers.store.StoreRequest.Part;
import io.schism.checkers.store.StoreRequest.Put;
import io.schism.checkers.store.StoreResponse.GetResult;
import io.schism.ratis.Ratis;
import io.schism.ratis.spi.node.NodeOptions.SnapshotFiles;
import io.schism.statemachine.KeyValueStateMachine;
import io.schism.statemachine.spi.StateMachineClient;
import io.schism.workloads.client.RevisionedStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedStoreTest {
    @Test
    void isACorrectApplication() {
        application().check().seed(1).cases(120).timeLimit(Duration.ofHours(1)).verify();
    }

    @Test
    @Tag("slow")
    void isACorrectApplicationInManyRandomCases() {
        application().verify();
    }

    private static Application<ReplicatedStore> application() {
        return Ratis.application(directory -> new ReplicatedStore(directory, SnapshotFiles.SEVERAL, true))
                .state(ReplicatedStore::store)
                .ignore("digests", "changes", "historyChars", "compactedIndex")
                .command("put", (any, state) -> encode(new StoreRequest.Put(any.name(), any.name())))
                .command("append", (any, state) -> encode(new StoreRequest.Append(any.name(), any.name())))
                .command("delete", (any, state) -> encode(new StoreRequest.Delete(any.name())))
                .query("get", (any, state) -> encode(new StoreRequest.Get(any.name())));
    }

    @Test
    void takesNoSnapshotWhileOneIsBeingInstalled(@TempDir Path directory) throws IOException {
        try (RaftStorage storage = storageIn(directory)) {
            storage.initialize();
            StateMachineWrapper store = StateMachineWrapper.ofStore(
                    new ReplicatedStore(directory, SnapshotFiles.SINGLE, true), unguarded(directory));
            store.initialize(serverWithOnlyAnId(), RaftGroupId.randomId(), storage);

            store.pause();
            assertThat(store.takeSnapshot()).isEqualTo(-1);

            store.reinitialize();
            assertThat(store.takeSnapshot()).isZero();
        }
    }

    @Test
    void startsFromAnEntryThatALeaderCouldHaveWritten(@TempDir Path directory) throws IOException {
        try (RaftStorage storage = storageIn(directory)) {
            storage.initialize();
            StateMachineWrapper store = StateMachineWrapper.ofStore(
                    new ReplicatedStore(directory, SnapshotFiles.SINGLE, true), unguarded(directory));

            store.initialize(serverWithOnlyAnId(), RaftGroupId.randomId(), storage);

            assertThat(store.getLastAppliedTermIndex()).isEqualTo(TermIndex.valueOf(1, 0));
        }
    }

    @Test
    void realTimeNodeKeepsRecentRevisionsInItsSnapshots(@TempDir Path directory) throws IOException {
        KeyValueStateMachine store =
                ((ReplicatedStore) RatisNode.stateMachine(unguarded(directory)).delegate()).store();
        RevisionedStore client = new StateMachineClient("n1", request -> store.apply(store.appliedIndex() + 1, request))
                .require(RevisionedStore.class);
        client.execute(new Put("k", "a"));
        Get earlier = new Get(KeyRange.one("k"), store.appliedIndex(), 0, null, Part.ENTRIES, false);
        client.execute(new Put("k", "b"));
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();

        store.save(snapshot);
        store.load(new ByteArrayInputStream(snapshot.toByteArray()));

        assertThat(((GetResult) client.execute(earlier)).entries())
                .extracting(Entry::value)
                .containsExactly("a");
    }

    private static RaftStorage storageIn(Path directory) throws IOException {
        return RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
    }

    static NodeOptions unguarded(Path directory) {
        List<String> arguments = new ArrayList<>(NodeOptions.of("n1", 1, 2, Map.of(), directory, Duration.ofSeconds(1))
                .arguments());
        arguments.add("guarded-install=false");
        return NodeOptions.parse(arguments);
    }

    @Test
    void guardRecoversTheSnapshotDirectory(@TempDir Path directory) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("sm.tmp1")).resolve("snapshot.1_5"), "old");
        try (RaftStorage storage = storageIn(directory)) {
            SnapshotGuard.recover(storage.getStorageDir());
            Files.writeString(
                    Files.createDirectories(directory.resolve("sm.tmp2")).resolve("snapshot.1_2"), "older");
            SnapshotGuard.recover(storage.getStorageDir());
        }

        assertThat(directory.resolve("sm/snapshot.1_5")).hasContent("old");
        assertThat(directory).isDirectoryNotContaining("glob:**sm.tmp*");
    }

    @Test
    void guardAwaitsNoEntryTwice(@TempDir Path directory) throws IOException {
        Deque<Long> flushIndexes = new ArrayDeque<>(List.of(22L, 23L));
        RaftLog log = (RaftLog) Proxy.newProxyInstance(
                RaftLog.class.getClassLoader(),
                new Class<?>[] {RaftLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getFlushIndex" -> flushIndexes.remove();
                    case "getNextIndex" -> 24L;
                    default -> TermIndex.valueOf(1, 23);
                });
        try (RaftStorage storage = storageIn(directory)) {
            SnapshotGuard guard = new SnapshotGuard();
            guard.beforeInstall(storage.getStorageDir(), log);
            assertThat(flushIndexes).isEmpty();

            flushIndexes.add(20L);
            guard.beforeInstall(storage.getStorageDir(), log);
            assertThat(flushIndexes).containsExactly(20L);
        }
    }

    @Test
    void guardAwaitsTheFilesOfAnEmptiedLog(@TempDir Path directory) throws IOException {
        Deque<TermIndex> lastEntries = new ArrayDeque<>(List.of(TermIndex.valueOf(1, 23)));
        AtomicInteger polls = new AtomicInteger();
        Path segment = directory.resolve("current/log_inprogress_1");
        RaftLog log = (RaftLog) Proxy.newProxyInstance(
                RaftLog.class.getClassLoader(),
                new Class<?>[] {RaftLog.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getFlushIndex" -> {
                        if (polls.incrementAndGet() == 4) {
                            Files.delete(segment);
                        }
                        yield 23L;
                    }
                    case "getNextIndex" -> 24L;
                    default -> lastEntries.poll();
                });
        try (RaftStorage storage = storageIn(directory)) {
            Files.createDirectories(segment.getParent());
            Files.createFile(segment);
            SnapshotGuard guard = new SnapshotGuard();
            guard.beforeInstall(storage.getStorageDir(), log);
            assertThat(segment).exists();

            guard.beforeInstall(storage.getStorageDir(), log);
            assertThat(segment).doesNotExist();
        }
    }

    @Test
    void reliesOnTheRetryCacheOnlyForRecentWritesAfterTheSnapshot() {
        RetryHorizon cache = new RetryHorizon();
        cache.loadedSnapshot(10);
        cache.applied(11, 0);
        cache.applied(12, Duration.ofSeconds(4).toNanos());

        assertThat(cache.covers(9, 0)).isFalse();
        assertThat(cache.covers(10, Duration.ofSeconds(4).toNanos())).isTrue();
        assertThat(cache.covers(10, Duration.ofSeconds(6).toNanos())).isFalse();
        assertThat(cache.covers(11, Duration.ofSeconds(6).toNanos())).isTrue();
    }

    private static RaftServer serverWithOnlyAnId() {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (server, method, arguments) -> RaftPeerId.valueOf("n1"));
    }
}
