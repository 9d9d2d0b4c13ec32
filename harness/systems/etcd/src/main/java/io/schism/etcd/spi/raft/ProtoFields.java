package io.schism.etcd.spi.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import shaded.schism.com.google.protobuf.CodedInputStream;
import shaded.schism.com.google.protobuf.WireFormat;

/** The fields of a protobuf message by number. etcd publishes no Java classes for its internal messages. */
final class ProtoFields {
    private static final int FIELDS = 16;

    private final long[] numbers = new long[FIELDS];
    private final List<Delimited> delimited = new ArrayList<>();

    private record Delimited(int field, ByteBuffer bytes) {}

    /** Parses a message without copying or consuming the bytes. */
    ProtoFields(ByteBuffer bytes) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int length = in.readRawVarint32();
                int start = bytes.position() + in.getTotalBytesRead();
                in.skipRawBytes(length);
                delimited.add(new Delimited(field, bytes.slice(start, length)));
            } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_VARINT && field < FIELDS) {
                numbers[field] = in.readUInt64();
            } else {
                in.skipField(tag);
            }
        }
    }

    long number(int field) {
        return numbers[field];
    }

    /** Returns the first value of a field, or no bytes. */
    ByteBuffer bytes(int field) {
        for (Delimited value : delimited) {
            if (value.field() == field) {
                return value.bytes().duplicate();
            }
        }
        return ByteBuffer.allocate(0);
    }

    /** Returns all values of a repeated field. */
    List<ByteBuffer> values(int field) {
        List<ByteBuffer> values = new ArrayList<>();
        for (Delimited value : delimited) {
            if (value.field() == field) {
                values.add(value.bytes().duplicate());
            }
        }
        return values;
    }

    ProtoFields message(int field) throws IOException {
        return new ProtoFields(bytes(field));
    }

    List<ProtoFields> messages(int field) throws IOException {
        List<ProtoFields> messages = new ArrayList<>();
        for (ByteBuffer value : values(field)) {
            messages.add(new ProtoFields(value));
        }
        return messages;
    }
}
