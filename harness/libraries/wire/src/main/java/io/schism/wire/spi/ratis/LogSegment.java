package io.schism.wire.spi.ratis;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.wire.internal.ProtoFields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** Decodes the writes to one log segment: a header, and then the length, content and checksum of each entry. */
final class LogSegment implements RaftDecoder.FileDecoder {
    private static final int HEADER_BYTES = "RaftLog1".length();
    private static final int MAX_LENGTH_BYTES = 5;

    // Fields of LogEntryProto
    private static final int TERM = 1;
    private static final int INDEX = 2;
    private static final int COMMAND = 3;
    private static final int CONFIGURATION = 4;
    private static final int METADATA = 5;

    // Fields of StateMachineLogEntryProto
    private static final int LOG_DATA = 1;
    private static final int CLIENT_ID = 14;
    private static final int CALL_ID = 15;

    // Fields of RaftConfigurationProto and RaftPeerProto
    private static final int PEERS = 1;
    private static final int OLD_PEERS = 2;
    private static final int PEER_ID = 1;

    private final RaftDecoder.FileContent content;
    private final UnaryOperator<String> names;
    private final FrameBuffer frames = new FrameBuffer(this::record);
    private long end;

    LogSegment(RaftDecoder.FileContent content, UnaryOperator<String> names) {
        this.names = names;
        this.content = content;
    }

    /** Converts a {@code LogEntryProto}. */
    static LogEntry entry(ProtoFields entry, UnaryOperator<String> names) throws IOException {
        Change change = null;
        if (entry.has(CONFIGURATION)) {
            ProtoFields configuration = entry.message(CONFIGURATION);
            change = new Change(
                    List.of(), List.of(), peers(configuration, PEERS, names), peers(configuration, OLD_PEERS, names));
        }
        return new LogEntry(entry.number(TERM), RatisDecoder.index(entry.number(INDEX)), digest(entry), change);
    }

    /** Leaves out the state machine data, which messages carry but the log does not hold. */
    private static long digest(ProtoFields entry) throws IOException {
        ProtoFields command = entry.message(COMMAND);
        CRC32C digest = new CRC32C();
        digest.update(command.bytes(LOG_DATA));
        digest.update(command.bytes(CLIENT_ID));
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, command.number(CALL_ID)));
        digest.update(entry.bytes(CONFIGURATION));
        digest.update(entry.bytes(METADATA));
        return digest.getValue();
    }

    private static List<String> peers(ProtoFields configuration, int field, UnaryOperator<String> names)
            throws IOException {
        return configuration.messages(field).stream()
                .map(peer -> names.apply(peer.text(PEER_ID)))
                .toList();
    }

    @Override
    public void write(long offset, byte[] bytes) throws IOException {
        boolean continues = offset == end && !frames.isEmpty();
        if (!continues && (bytes.length == 0 || bytes[0] == 0)) {
            return; // preallocation, because no entry has the length 0
        }
        if (!continues) {
            frames.clear();
        }
        end = offset + bytes.length;
        frames.add(ByteBuffer.wrap(bytes).position((int) Math.min(bytes.length, Math.max(0, HEADER_BYTES - offset))));
    }

    private boolean record(ByteBuffer bytes) throws IOException {
        if (bytes.remaining() < MAX_LENGTH_BYTES) {
            return false;
        }
        ByteBuffer entry = FrameBuffer.take(bytes, ProtoFields.varint(bytes));
        if (entry == null || FrameBuffer.take(bytes, Integer.BYTES) == null) {
            return false;
        }
        content.entry(entry(new ProtoFields(entry), names));
        return true;
    }
}
