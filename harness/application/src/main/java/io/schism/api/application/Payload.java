package io.schism.api.application;

import io.schism.checkers.UsageException;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The bytes of a command, a query, a response or a log entry, with a lossless text form. Immutable. */
public final class Payload {
    /** The payload without bytes. */
    public static final Payload EMPTY = new Payload(new byte[0]);

    private static final Pattern TOKEN = Pattern.compile("%(\\p{XDigit}{2})|[ -~&&[^%]]");
    private static final String RESERVED = "%\"\\#";

    private final byte[] bytes;

    private Payload(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Returns a payload with a copy of the bytes. */
    public static Payload of(byte[] bytes) {
        return new Payload(bytes.clone());
    }

    /** Returns the UTF-8 encoding of a text. */
    public static Payload utf8(String text) {
        return new Payload(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws UsageException if the text is not percent-encoded ASCII
     */
    public static Payload parse(String text) {
        ByteArrayOutputStream parsed = new ByteArrayOutputStream();
        Matcher token = TOKEN.matcher(text);
        for (int at = 0; at < text.length(); at = token.end()) {
            if (!token.region(at, text.length()).lookingAt()) {
                throw new UsageException("character " + (at + 1)
                        + " of a payload is invalid; use printable ASCII, and %XX for other bytes");
            }
            parsed.write(token.group(1) == null ? text.charAt(at) : HexFormat.fromHexDigits(token.group(1)));
        }
        return new Payload(parsed.toByteArray());
    }

    /** Returns a copy of the bytes. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns whether the text form needs no escapes other than those of reserved characters. */
    boolean isPrintable() {
        return IntStream.range(0, bytes.length).allMatch(i -> isPrintable(bytes[i]));
    }

    private static boolean isPrintable(byte value) {
        return value >= ' ' && value <= '~';
    }

    /** Returns printable bytes as they are, and others in the text form. */
    String describe() {
        return isPrintable() ? new String(bytes, StandardCharsets.US_ASCII) : toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Payload payload && Arrays.equals(bytes, payload.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** Returns the bytes as printable ASCII. Other bytes, and the characters {@code % " \ #}, are percent-encoded. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (byte value : bytes) {
            if (isPrintable(value) && RESERVED.indexOf(value) < 0) {
                text.append((char) value);
            } else {
                text.append('%').append(HexFormat.of().toHexDigits(value));
            }
        }
        return text.toString();
    }
}
