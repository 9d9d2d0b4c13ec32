package io.schism.etcd.spi.client;

import java.util.HexFormat;
import shaded.schism.com.google.protobuf.ByteString;

/** Converts keys and values to and from etcd's wire types. */
public final class Bytes {
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

    /** Begins the binary part of a key. UTF-8 has no such byte. */
    private static final String BINARY = "\\xff";

    private Bytes() {}

    public static ByteString of(String text) {
        return ByteString.copyFromUtf8(text);
    }

    /** Returns the bytes of a key. If it ends in escapes that begin with {@code \xff}, each stands for one byte. */
    static ByteString ofKey(String key) {
        int binary = key.indexOf(BINARY);
        return binary < 0 || !key.substring(binary).matches("(\\\\x[0-9a-f]{2})+")
                ? of(key)
                : of(key.substring(0, binary)).concat(ByteString.copyFrom(ESCAPES.parseHex(key.substring(binary))));
    }

    /** Reverses {@link #ofKey}. */
    static String toKey(ByteString bytes) {
        for (int i = 0; i < bytes.size(); i++) {
            if (bytes.byteAt(i) == (byte) 0xff) {
                return bytes.substring(0, i).toStringUtf8()
                        + ESCAPES.formatHex(bytes.substring(i).toByteArray());
            }
        }
        return bytes.toStringUtf8();
    }

    /** Returns the {@code range_end} for a prefix query: the first key after all keys with this prefix. */
    public static ByteString prefixEnd(String prefix) {
        byte[] end = of(prefix).toByteArray();
        for (int i = end.length - 1; i >= 0; i--) {
            if (end[i] != (byte) 0xff) {
                end[i]++;
                return ByteString.copyFrom(end, 0, i + 1);
            }
        }
        // The prefix has no successor. A single zero byte means "to the end of the keyspace".
        return ByteString.copyFrom(new byte[] {0});
    }
}
