package io.schism.ratis.spi.node;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.storage.RaftStorageDirectory;

/**
 * Gives an empty node the same first log entry as its peers, which works around a known bug of Ratis. The entry
 * is one of Ratis' own, as the leader of term 1 could have committed it, so it suits any state machine.
 */
final class InitialEntry {
    private InitialEntry() {}

    static boolean hasLog(RaftStorageDirectory directory) {
        File[] logs = directory.getCurrentDir().listFiles((parent, name) -> name.startsWith("log_"));
        return logs != null && logs.length > 0;
    }

    /** Writes a closed log segment with the entry. Ratis must not have opened its log yet. */
    static void write(RaftStorageDirectory directory) throws IOException {
        ByteArrayOutputStream entry = new ByteArrayOutputStream();
        LogEntryProto.newBuilder()
                .setTerm(1)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build()
                .writeDelimitedTo(entry);
        CRC32C checksum = new CRC32C();
        checksum.update(entry.toByteArray());

        ByteArrayOutputStream segment = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(segment)) {
            out.writeBytes("RaftLog1");
            entry.writeTo(out);
            out.writeInt((int) checksum.getValue());
        }
        Path current = directory.getCurrentDir().toPath();
        SnapshotGuard.writeAtomically(current.resolve("log_0-0"), segment.toByteArray());
        SnapshotGuard.sync(current);
    }
}
