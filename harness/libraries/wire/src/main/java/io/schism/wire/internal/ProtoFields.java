package io.schism.wire.internal;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The fields of a protobuf message by number. Field numbers are stable across a library's releases, and reading them
 * needs none of its classes. An absent field has its default value.
 *
 * <p>Every Raft message passes through here. Protobuf's {@code UnknownFieldSet} would take about four times as long.
 */
public final class ProtoFields {
    /** No decoder reads an integer from a field with a higher number. */
    private static final int LOW_FIELDS = 16;

    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private final long[] numbers = new long[LOW_FIELDS];
    private final BitSet hasNumber = new BitSet(LOW_FIELDS);
    private final List<Delimited> delimited = new ArrayList<>();

    private record Delimited(long field, ByteBuffer bytes) {}

    /**
     * Parses a message without copying or consuming the bytes.
     *
     * @throws ProtocolException if the bytes are not a protobuf message
     */
    public ProtoFields(ByteBuffer bytes) throws IOException {
        ByteBuffer in = bytes.duplicate();
        while (in.hasRemaining()) {
            long tag = varint(in);
            long field = tag >>> 3;
            if (field == 0) {
                throw invalid("a field has the number 0");
            }
            switch ((int) (tag & 7)) {
                case VARINT -> {
                    long value = varint(in);
                    if (field < LOW_FIELDS) {
                        numbers[(int) field] = value;
                        hasNumber.set((int) field);
                    }
                }
                case LENGTH_DELIMITED -> delimited.add(new Delimited(field, take(in, varint(in))));
                case FIXED_64 -> take(in, Long.BYTES);
                case FIXED_32 -> take(in, Integer.BYTES);
                default -> throw invalid("field " + field + " has an unknown wire type");
            }
        }
    }

    /** Consumes a base-128 varint. */
    public static long varint(ByteBuffer in) throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw invalid("a varint does not end");
    }

    private static ByteBuffer take(ByteBuffer in, long length) throws IOException {
        if (length < 0 || length > in.remaining()) {
            throw invalid("a field is longer than its message");
        }
        ByteBuffer value = in.slice(in.position(), (int) length);
        in.position(in.position() + (int) length);
        return value;
    }

    private static ProtocolException invalid(String reason) {
        return new ProtocolException("invalid protobuf: " + reason);
    }

    /** Returns an integer or enum field whose number is below 16. */
    public long number(int field) {
        return numbers[field];
    }

    /** Returns a boolean field whose number is below 16. */
    public boolean flag(int field) {
        return numbers[field] != 0;
    }

    /** Returns whether a field is present, even if it has its default value. */
    public boolean has(int field) {
        return hasNumber.get(field) || delimited.stream().anyMatch(value -> value.field() == field);
    }

    /** Returns the first value of a field, or no bytes. */
    public ByteBuffer bytes(int field) {
        for (Delimited value : delimited) {
            if (value.field() == field) {
                return value.bytes().duplicate();
            }
        }
        return ByteBuffer.allocate(0);
    }

    /** Returns the first value of a field as UTF-8 text. */
    public String text(int field) {
        return StandardCharsets.UTF_8.decode(bytes(field)).toString();
    }

    /** Returns all values of a repeated field. */
    public List<ByteBuffer> values(int field) {
        List<ByteBuffer> values = new ArrayList<>();
        for (Delimited value : delimited) {
            if (value.field() == field) {
                values.add(value.bytes().duplicate());
            }
        }
        return values;
    }

    /** Parses the first value of a field as a message. */
    public ProtoFields message(int field) throws IOException {
        return new ProtoFields(bytes(field));
    }

    /** Parses all values of a repeated field as messages. */
    public List<ProtoFields> messages(int field) throws IOException {
        List<ProtoFields> messages = new ArrayList<>();
        for (ByteBuffer value : values(field)) {
            messages.add(new ProtoFields(value));
        }
        return messages;
    }
}
