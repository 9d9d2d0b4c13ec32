package io.schism.base.spi.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import shaded.schism.org.apache.commons.io.input.ProxyInputStream;

/** A stream that throws {@link LimitExceededException} once it has more bytes than a limit allows. Not thread-safe. */
public final class BoundedInput extends ProxyInputStream {
    private final InputLimit limit;
    private final String what;
    private long count;

    /**
     * Wraps a stream.
     *
     * @param what the input in a message, such as {@code the output of kubectl}
     */
    public BoundedInput(InputStream in, InputLimit limit, String what) {
        super(in);
        this.limit = limit;
        this.what = what;
    }

    /** Reads a stream to its end as UTF-8, and closes it. */
    public static String text(InputStream in, InputLimit limit, String what) throws IOException {
        try (InputStream bounded = new BoundedInput(in, limit, what)) {
            return new String(bounded.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public long skip(long length) throws IOException {
        // What is skipped counts too.
        return length <= 0 ? 0 : Math.max(0, read(new byte[(int) Math.min(length, 8_192)]));
    }

    @Override
    protected void afterRead(int read) throws IOException {
        count += Math.max(0, read);
        if (count > limit.longValue()) {
            throw new LimitExceededException(limit, what);
        }
    }
}
