package io.schism.wire.spi.ratis;

import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent.HardState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import java.util.function.UnaryOperator;

/**
 * Decodes the writes to the file with the term and the vote, which Ratis then syncs and renames. Recent releases write
 * it in one piece, and earlier ones a byte at a time.
 */
final class MetadataFile implements RaftDecoder.FileDecoder {
    private static final int PROPERTY_COUNT = 2;

    private final RaftDecoder.FileContent content;
    private final UnaryOperator<String> names;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    MetadataFile(RaftDecoder.FileContent content, UnaryOperator<String> names) {
        this.content = content;
        this.names = names;
    }

    @Override
    public void write(long offset, byte[] bytes) throws IOException {
        if (offset == 0) {
            written.reset();
        }
        written.writeBytes(bytes);
        String text = written.toString(StandardCharsets.UTF_8);
        if (!text.endsWith("\n")) {
            return;
        }
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(text));
            if (properties.size() >= PROPERTY_COUNT) {
                content.state(new HardState(
                        Long.parseLong(properties.getProperty("term", "")),
                        names.apply(properties.getProperty("votedFor", "")),
                        0));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("raft-meta has no term", e);
        }
    }
}
