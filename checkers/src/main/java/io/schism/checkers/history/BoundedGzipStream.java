package io.schism.checkers.history;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.zip.GZIPInputStream;

/**
 * A gzip stream that guards against decompression bombs. Throws a {@link MalformedHistoryException} if the output
 * exceeds the maximum heap size or the compression ratio is implausibly high. Not thread-safe.
 */
public final class BoundedGzipStream extends GZIPInputStream {
    /**
     * The highest accepted compression ratio. Deflate's maximum is about 1,030:1, which it reaches only on data that
     * repeats a few bytes.
     */
    private static final int MAX_RATIO = 500;

    /** The number of decompressed bytes up to which the compression ratio is not checked. */
    private static final long GRACE_BYTES = 4 << 20;

    private final String name;
    private final long limit;
    private long total;

    /**
     * Creates a stream and reads the gzip header.
     *
     * @param name the name of the input in error messages
     */
    public BoundedGzipStream(InputStream in, String name) throws IOException {
        this(in, name, Runtime.getRuntime().maxMemory());
    }

    BoundedGzipStream(InputStream in, String name, long limit) throws IOException {
        super(in, 1 << 16);
        this.name = name;
        this.limit = limit;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = super.read(buffer, offset, length);
        total += Math.max(0, count);
        if (total > limit) {
            throw limitExceeded(name, String.format(Locale.ROOT, "more than the heap (%,d MB)", limit >> 20));
        }
        if (count > 0) {
            requirePlausibleRatio(name, inf.getBytesRead(), inf.getBytesWritten());
        }
        return count;
    }

    /**
     * Applies this stream's limit on the compression ratio to any deflated input. Sizes are in bytes.
     *
     * @throws MalformedHistoryException if the ratio is implausibly high
     */
    public static void requirePlausibleRatio(String name, long compressed, long decompressed) {
        if (decompressed > Math.max(GRACE_BYTES, MAX_RATIO * compressed)) {
            throw limitExceeded(name, "more than " + MAX_RATIO + " times its size");
        }
    }

    private static MalformedHistoryException limitExceeded(String name, String size) {
        return new MalformedHistoryException(
                name + " decompresses to " + size + "; if you trust the file, decompress it first");
    }
}
