package io.schism.api.spi.tap;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.RaftDecoder;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Feeds bytes to a decoder, and records the content of files. */
public final class DecoderFixture implements RaftDecoder.FileContent {
    public final List<Object> records = new ArrayList<>();

    /** Decodes the piece of a stream that starts at an offset. */
    public interface Sink {
        void accept(long offset, byte[] piece) throws IOException;
    }

    /** Creates a decoder that is ready for the stream. */
    public interface SinkFactory {
        Sink create() throws IOException;
    }

    /** Passes the bytes in pieces of the given size. */
    public static void feed(byte[] bytes, int size, Sink sink) throws IOException {
        for (int offset = 0; offset < bytes.length; offset += size) {
            sink.accept(offset, Arrays.copyOfRange(bytes, offset, Math.min(bytes.length, offset + size)));
        }
    }

    /** Asserts that random changes to a valid stream cause nothing but an {@link IOException}, and that some do. */
    public static void fuzz(byte[] valid, SinkFactory decoders) {
        int rejected = 0;
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            byte[] bytes = valid.clone();
            for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                int at = random.nextInt(bytes.length - 1);
                switch (random.nextInt(3)) {
                    case 0 -> bytes[at] = (byte) random.nextInt();
                    case 1 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
                    default -> System.arraycopy(bytes, at + 1, bytes, at, bytes.length - at - 1);
                }
            }
            try {
                feed(bytes, 1 + random.nextInt(bytes.length), decoders.create());
            } catch (IOException expected) {
                rejected++;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(rejected).isPositive();
    }

    /** Concatenates byte arrays, ASCII strings, big-endian longs, and integers as single bytes. */
    public static byte[] concat(Object... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Object part : parts) {
            if (part instanceof Integer single) {
                out.write(single);
            } else if (part instanceof Long number) {
                out.writeBytes(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
            } else {
                out.writeBytes(part instanceof String text ? text.getBytes(StandardCharsets.US_ASCII) : (byte[]) part);
            }
        }
        return out.toByteArray();
    }

    @Override
    public void entry(LogEntry entry) {
        records.add(entry);
    }

    @Override
    public void state(HardState state) {
        records.add(state);
    }

    @Override
    public void snapshot(long index) {
        records.add(index);
    }
}
