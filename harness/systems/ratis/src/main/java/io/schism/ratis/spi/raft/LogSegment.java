package io.schism.ratis.spi.raft;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.system.RaftProtocol;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/** Decodes the writes to one log segment: a header, and then the length, content and checksum of each entry. */
final class LogSegment implements RaftProtocol.FileDecoder {
    private static final int HEADER_BYTES = "RaftLog1".length();
    private static final int MAX_LENGTH_BYTES = 5;

    private final RaftProtocol.FileContent content;
    private final PeerIds ids;
    private final FrameBuffer frames = new FrameBuffer(this::record);
    private long end;

    LogSegment(RaftProtocol.FileContent content, PeerIds ids) {
        this.ids = ids;
        this.content = content;
    }

    /** Converts an index of Ratis, which counts from 0, to one that counts from 1. */
    static long index(long ratisIndex) {
        return ratisIndex + 1;
    }

    static LogEntry entry(LogEntryProto entry, PeerIds ids) {
        CRC32C digest = new CRC32C();
        // The log does not hold the state machine data that messages carry.
        digest.update(LogProtoUtils.removeStateMachineData(entry).toByteArray());
        RaftConfigurationProto peers = entry.getConfigurationEntry();
        Change change = entry.hasConfigurationEntry()
                ? new Change(
                        List.of(), List.of(), names(peers.getPeersList(), ids), names(peers.getOldPeersList(), ids))
                : null;
        return new LogEntry(entry.getTerm(), index(entry.getIndex()), digest.getValue(), change);
    }

    private static List<String> names(List<RaftPeerProto> peers, PeerIds ids) {
        return peers.stream().map(peer -> ids.name(peer.getId().toStringUtf8())).toList();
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
        CodedInputStream prefix = CodedInputStream.newInstance(bytes);
        int length = prefix.readRawVarint32();
        ByteBuffer entry = FrameBuffer.take(bytes.position(bytes.position() + prefix.getTotalBytesRead()), length);
        if (entry == null || FrameBuffer.take(bytes, Integer.BYTES) == null) {
            return false;
        }
        content.entry(entry(LogEntryProto.parseFrom(entry), ids));
        return true;
    }
}
