package io.schism.kraft.internal.wire;

import io.schism.api.spi.tap.FrameBuffer;
import io.schism.api.system.RaftDecoder.FileContent;
import io.schism.api.system.RaftDecoder.FileDecoder;
import io.schism.base.spi.json.Json;
import io.schism.checkers.raft.RaftEvent.HardState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decodes the writes to the directory of the metadata log. Kafka writes the quorum state and each snapshot to a
 * temporary file, which it syncs and then renames.
 */
final class MetadataFiles {
    static final Pattern PATHS = Pattern.compile(
            "(?:.*/)?__cluster_metadata-0/(?:\\d+\\.log|quorum-state\\.tmp|\\d+-[\\d-]+\\.checkpoint\\.part)");

    private MetadataFiles() {}

    /** Returns the decoder for one of the {@link #PATHS}. */
    static FileDecoder decoder(QuorumCodec codec, String path, FileContent content) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        if (name.endsWith(".log")) {
            return new Segment(codec, content);
        } else if (name.endsWith(".tmp")) {
            return new QuorumState(content);
        }
        long endOffset = Long.parseLong(name.substring(0, name.indexOf('-')));
        return (offset, bytes) -> content.snapshot(endOffset);
    }

    /** A sequence of record batches, each of which begins with its first offset and the length of the rest. */
    private static final class Segment implements FileDecoder {
        private static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

        private final QuorumCodec codec;
        private final FileContent content;
        private final FrameBuffer batches = new FrameBuffer(this::batch);
        private long end;

        Segment(QuorumCodec codec, FileContent content) {
            this.codec = codec;
            this.content = content;
        }

        @Override
        public void write(long offset, byte[] bytes) throws IOException {
            if (offset != end) {
                batches.clear();
            }
            end = offset + bytes.length;
            batches.add(ByteBuffer.wrap(bytes));
        }

        private boolean batch(ByteBuffer bytes) throws IOException {
            if (bytes.remaining() < PREFIX_BYTES) {
                return false;
            }
            long length = Integer.toUnsignedLong(bytes.getInt(bytes.position() + Long.BYTES));
            ByteBuffer batch = FrameBuffer.take(bytes, PREFIX_BYTES + length);
            if (batch != null) {
                QuorumMessages.entries(codec.batches(batch)).forEach(content::entry);
            }
            return batch != null;
        }
    }

    /** One JSON object with the epoch, the vote and the leader. */
    private static final class QuorumState implements FileDecoder {
        private final FileContent content;
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();

        QuorumState(FileContent content) {
            this.content = content;
        }

        @Override
        public void write(long offset, byte[] bytes) throws IOException {
            if (offset == 0) {
                written.reset();
            }
            written.writeBytes(bytes);
            Map<?, ?> state = Json.read(written.toString(StandardCharsets.UTF_8), Map.class)
                    .orElse(null);
            if (state == null) {
                return; // incomplete
            }
            if (!(state.get("leaderEpoch") instanceof Number epoch)) {
                throw new IOException("quorum-state has no leaderEpoch");
            }
            // A replica that knows the leader of an epoch grants no vote in it, so it may forget the one that it gave.
            String supported =
                    nodeId(state, "votedId").or(() -> nodeId(state, "leaderId")).orElse("");
            content.state(new HardState(epoch.longValue(), supported, 0));
        }

        private static Optional<String> nodeId(Map<?, ?> state, String field) {
            return state.get(field) instanceof Number id && id.longValue() >= 0
                    ? Optional.of(id.toString())
                    : Optional.empty();
        }
    }
}
