package io.schism.etcd.spi.client;

import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.com.google.protobuf.ByteString;
import shaded.schism.com.google.protobuf.UnsafeByteOperations;

/**
 * Converts values to and from their bytes. A history describes a large value as {@code NAME*BYTES}. Its bytes are that
 * description, a space, and random bytes that the description determines, so every byte of a response can be verified.
 */
final class Values {
    private static final int MIN_LARGE_BYTES = 100_000;
    private static final int MAX_DESCRIPTION_BYTES = 32;
    private static final Pattern DESCRIPTION = Pattern.compile("v\\d{1,19}\\*([1-9]\\d{5,6})");

    private Values() {}

    /** Returns the bytes of a value, or of the large value that it describes. */
    static ByteString encode(String value) {
        Matcher large =
                value.length() > MAX_DESCRIPTION_BYTES || value.indexOf('*') < 0 ? null : DESCRIPTION.matcher(value);
        if (large == null || !large.matches()) {
            return Bytes.of(value);
        }
        byte[] bytes = new byte[Integer.parseInt(large.group(1))];
        new SplittableRandom(value.hashCode()).nextBytes(bytes);
        byte[] description = (value + " ").getBytes(StandardCharsets.UTF_8);
        System.arraycopy(description, 0, bytes, 0, description.length);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    /** Returns the value that has these bytes. A damaged large value gets a description that no request has written. */
    static String decode(ByteString bytes) {
        if (bytes.size() < MIN_LARGE_BYTES) {
            return bytes.toStringUtf8();
        }
        Matcher large =
                DESCRIPTION.matcher(bytes.substring(0, MAX_DESCRIPTION_BYTES).toStringUtf8());
        if (!large.lookingAt()) {
            return bytes.toStringUtf8();
        }
        return encode(large.group()).asReadOnlyByteBuffer().equals(bytes.asReadOnlyByteBuffer())
                ? large.group()
                : large.group() + " (damaged, " + bytes.size() + " bytes)";
    }
}
