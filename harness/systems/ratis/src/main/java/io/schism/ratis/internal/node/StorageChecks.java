package io.schism.ratis.internal.node;

import static io.schism.ratis.internal.node.Expectations.await;
import static io.schism.ratis.internal.node.Expectations.expectSuccess;
import static io.schism.ratis.internal.node.Expectations.require;
import static io.schism.ratis.internal.node.Expectations.requireEqual;
import static io.schism.ratis.internal.node.StandaloneServer.COMMAND;
import static io.schism.ratis.internal.node.StandaloneServer.WRITES;

import io.schism.ratis.internal.node.ScriptedStateMachine.Event;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;

/** The {@linkplain RunbookChecks operations} on the storage of a {@link StandaloneServer}. */
final class StorageChecks {

    private static final int PRESERVED_ENTRIES = 10;

    private StorageChecks() {}

    static void formatAndLock(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start(StartupOption.FORMAT);
            node.fill();
            node.start();
            requireEqual(node.stateMachine().applied.size(), WRITES, "the number of recovered commands");
            node.close();
            node.requireRefusal(StartupOption.FORMAT, "existing data");
            node.start();
            node.requireRefusal(StartupOption.RECOVER, "a running server in its directory");
        }
    }

    static void chooseDirectory(Testbed testbed) throws IOException {
        Path used = testbed.directory().resolve("used");
        Path empty = testbed.directory().resolve("empty");
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            Files.createDirectories(used.resolve("other"));
            node.set("storage.dir", used + "," + empty);
            node.requireRefusal(StartupOption.RECOVER, "no volume having its data");
            node.start(StartupOption.FORMAT);
            require(
                    node.directory().startsWith(empty),
                    "a new group did not get the volume with the fewest directories");
            node.requireRefusal(StartupOption.RECOVER, "a running server that has formatted its directory");
            node.close();
            node.set("storage.free-space.min", "1000TB").requireRefusal(StartupOption.RECOVER, "too little free space");
            DirectoryTree.copy(node.directory(), used.resolve(node.directory().getFileName()));
            node.set("storage.free-space.min", "0MB").requireRefusal(StartupOption.RECOVER, "two copies of its data");
        }
    }

    static void skipUnusableVolumes(Testbed testbed) throws IOException {
        Path file = testbed.directory().resolve("file");
        Path usable = testbed.directory().resolve("usable");
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("storage.free-space.min", "1000TB").requireRefusal(StartupOption.FORMAT, "too little free space");
            Files.createDirectories(usable.resolve("other"));
            Files.createFile(file);
            node.set("storage.free-space.min", "0MB")
                    .set("storage.dir", file)
                    .requireRefusal(StartupOption.FORMAT, "a file in place of its volume");
            node.set("storage.dir", file + "," + usable).start(StartupOption.FORMAT);
            expectSuccess(node.write(COMMAND));
        }
    }

    /** A closed segment was synced, so no torn write can explain its damage. */
    static void readCorruptSegment(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.start();
            node.fill();
            node.close();
            Path segment = node.segment("log_[1-9]-\\d+");
            byte[] intact = Files.readAllBytes(segment);
            require(intact.length <= StandaloneServer.SEGMENT_BYTES, "a segment exceeds its maximum size");
            Files.write(segment, Arrays.copyOf(intact, intact.length / 2));
            node.requireRefusal(StartupOption.RECOVER, "a truncated segment");
            Files.delete(segment);
            node.requireRefusal(StartupOption.RECOVER, "a missing segment");
            // Without later segments, a reader that stops at the damage leaves no gap that would give it away.
            for (Path later : DirectoryTree.entries(node.directory().resolve("current"))) {
                if (later.getFileName().toString().matches("log_[^0].*")) {
                    Files.delete(later);
                }
            }
            Files.write(segment, flip(intact, new String(intact, StandardCharsets.ISO_8859_1).indexOf(COMMAND)));
            node.requireRefusal(StartupOption.RECOVER, "a wrong checksum");
            Files.write(segment, flip(intact, 0));
            node.requireRefusal(StartupOption.RECOVER, "a wrong segment header");
            Files.write(segment, intact);
            node.start();
        }
    }

    private static byte[] flip(byte[] bytes, int offset) {
        byte[] copy = bytes.clone();
        copy[offset] ^= 1;
        return copy;
    }

    static void rejectWorkerSettings(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.async-flush.enabled", true)
                    .set("log.unsafe-flush.enabled", true)
                    .requireRefusal(StartupOption.RECOVER, "two flush modes");
            node.set("log.unsafe-flush.enabled", false)
                    .set("log.write.buffer.size", "2KB")
                    .requireRefusal(StartupOption.RECOVER, "a write buffer without room for its largest entry");
        }
    }

    /** With this policy, a server keeps the entries before a damaged one. */
    static void applyCorruptionPolicy(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.segment.size.max", "4KB").start();
            expectSuccess(node.write("intact"));
            node.fill();
            node.close();
            Path segment = node.segment("log_inprogress_0");
            byte[] intact = Files.readAllBytes(segment);
            Files.write(segment, flip(intact, new String(intact, StandardCharsets.ISO_8859_1).indexOf(COMMAND)));
            node.requireRefusal(StartupOption.RECOVER, "a wrong checksum amid its open segment");
            node.set("log.corruption.policy", "WARN_AND_RETURN").start();
            requireEqual(node.stateMachine().applied.size(), 1, "the number of commands before the damage");
        }
    }

    static void removeGroup(Testbed testbed) throws IOException {
        removeGroup(testbed, false, false);
        removeGroup(testbed, false, true);
        removeGroup(testbed, true, false);
    }

    private static void removeGroup(Testbed testbed, boolean deletes, boolean renames) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            Path removed = Files.createDirectories(testbed.directory().resolve("removed"));
            node.set("removed.groups.dir", removed)
                    .set("snapshot.auto.trigger.enabled", true)
                    .set("snapshot.trigger-when-remove.enabled", renames)
                    .start();
            expectSuccess(node.write(COMMAND));
            expectSuccess(node.server()
                    .groupManagementAsync(GroupManagementRequest.newRemove(
                            node.client().id(),
                            node.server().getId(),
                            node.client().nextCallId(),
                            RatisConfiguration.GROUP,
                            deletes,
                            renames)));
            List<Enum<?>> events = node.stateMachine().events;
            require(
                    events.containsAll(List.of(Event.CLOSED, Event.GROUP_REMOVED)),
                    "a removed group announced only " + events);
            requireEqual(events.contains(Event.SNAPSHOT_TAKEN), renames, "whether a removal took a snapshot");
            requireEqual(Files.exists(node.directory()), !deletes && !renames, "whether a removal kept the directory");
            requireEqual(!DirectoryTree.entries(removed).isEmpty(), renames, "whether a removal moved the directory");
        }
    }

    static void snapshotAtStop(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            for (boolean enabled : List.of(false, true)) {
                node.set("snapshot.auto.trigger.enabled", true)
                        .set("snapshot.trigger-when-stop.enabled", enabled)
                        .start();
                expectSuccess(node.write(COMMAND));
                node.close();
                List<Enum<?>> events = node.stateMachine().events;
                require(events.contains(Event.CLOSED), "the server did not close its state machine");
                requireEqual(events.contains(Event.SNAPSHOT_TAKEN), enabled, "whether a shutdown took a snapshot");
            }
        }
    }

    static void purgeLog(Testbed testbed) throws IOException {
        try (StandaloneServer node = StandaloneServer.leader(testbed)) {
            node.set("log.purge.gap", WRITES)
                    .set("log.purge.preservation.log.num", PRESERVED_ENTRIES)
                    .start();
            RaftLog log = node.division().getRaftLog();
            node.fill();
            log.purge(expectSuccess(node.client().snapshot(1)).getLogIndex()).join();
            requireEqual(log.getStartIndex(), 0L, "the first index after a purge within the gap");
            node.fill();
            long snapshot = expectSuccess(node.client().snapshot(1)).getLogIndex();
            await(() -> log.getStartIndex() > WRITES, "a snapshot beyond the purge gap did not purge the log");
            require(
                    log.get(snapshot - PRESERVED_ENTRIES + 1) != null,
                    "a purge removed an entry that it must preserve");
            long start = log.getStartIndex();
            for (int i = 0; i < PRESERVED_ENTRIES; i++) {
                expectSuccess(node.write(COMMAND));
            }
            log.purge(snapshot).join();
            requireEqual(log.getStartIndex(), start, "the first index within the gap after a purge");
            node.start();
            RaftLog reopened = node.division().getRaftLog();
            reopened.purge(snapshot).join();
            requireEqual(reopened.getStartIndex(), start, "the first index within the gap after a restart");
        }
    }
}
