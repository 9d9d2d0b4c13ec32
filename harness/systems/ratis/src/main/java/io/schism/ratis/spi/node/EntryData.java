package io.schism.ratis.spi.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the state machine data that a node has received. The harness needs whole entries, but Ratis' log lacks this
 * data, and the state machine under test cannot be trusted to return it. Thread-safe.
 */
final class EntryData {
    private static final Logger LOG = LoggerFactory.getLogger(EntryData.class);

    private final Path directory;

    /** The data that a disk fault kept from being written. */
    private final Map<Path, ByteString> unwritten = new ConcurrentHashMap<>();

    EntryData(Path nodeDirectory) {
        directory = nodeDirectory.resolve("schism-entry-data");
    }

    /** Stores the data of an entry before Ratis writes the rest of it. */
    void keep(LogEntryProto entry) {
        ByteString data = entry.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
        try {
            if (!Files.isDirectory(directory)) {
                SnapshotGuard.sync(Files.createDirectories(directory).resolveSibling(""));
            }
            SnapshotGuard.writeAtomically(file(entry), data.toByteArray());
            SnapshotGuard.sync(directory);
        } catch (IOException e) {
            LOG.info("keeping the data of entry {} in memory: {}", entry.getIndex(), e.toString());
            unwritten.put(file(entry), data);
        }
    }

    /** Returns the data of an entry, or empty if a disk fault has made it unavailable. */
    Optional<ByteString> find(LogEntryProto entry) {
        try {
            return Optional.of(ByteString.copyFrom(Files.readAllBytes(file(entry))));
        } catch (IOException e) {
            return Optional.ofNullable(unwritten.get(file(entry)));
        }
    }

    /** Returns a command as its leader created it, or empty if its data is unavailable. */
    Optional<StateMachineLogEntryProto> complete(LogEntryProto entry) {
        StateMachineLogEntryProto command = entry.getStateMachineLogEntry();
        // Ratis replaces the data with the size of the entry.
        if (command.getStateMachineEntry().getLogEntryProtoSerializedSize() == 0) {
            return Optional.of(command);
        }
        return find(entry)
                .map(data -> command.toBuilder()
                        .setStateMachineEntry(
                                StateMachineEntryProto.newBuilder().setStateMachineData(data))
                        .build());
    }

    private Path file(LogEntryProto entry) {
        return directory.resolve(entry.getTerm() + "_" + entry.getIndex());
    }
}
