package io.schism.etcd.internal.raft;

import com.google.protobuf.CodedOutputStream;
import io.schism.results.spi.file.DirectoryTree;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;

/** A damaged or misplaced record after the last one of a write-ahead log. */
enum WalTail {
    /** There is no such record. */
    INTACT,
    /** One sector in its middle did not reach the disk. */
    HOLED,
    /** Only its length reached the disk. */
    BLANK,
    /** The file ends just before the record does. */
    TRUNCATED,
    /** The file ends right after its length. */
    BODILESS,

    /** The file ends within its length. */
    CLIPPED,

    /** It marks a snapshot, but the hard state that commits the snapshot did not reach the disk. */
    UNCOMMITTED,

    /** It cannot be parsed, although no sector is missing. */
    GARBLED,
    /** It is intact, but its entry does not follow the previous one. */
    DISCONTINUOUS,
    /** It is intact, but has the metadata of another member. */
    FOREIGN,
    /** It is intact, but of no known type. */
    UNKNOWN;

    private static final int SECTOR_BYTES = 512;
    private static final int RECORD_BYTES = 2048;
    private static final int UNKNOWN_TYPE = 99;

    /** The polynomial of CRC-32C, reversed. */
    private static final int CASTAGNOLI = 0x82f63b78;

    /** A {@code raftpb.Entry} in protobuf, with term 1 and index 2,097,152. */
    private static final byte[] DISTANT_ENTRY = {0x10, 0x01, 0x18, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0x01};

    /** A {@code walpb.Snapshot} with the same index and term. */
    private static final byte[] DISTANT_SNAPSHOT = {0x08, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0x01, 0x10, 0x01};

    /** The metadata of member 1 in cluster 1. */
    private static final byte[] OTHER_METADATA = {0x08, 0x01, 0x10, 0x01};

    /**
     * The start of a {@code walpb.Record} in protobuf: type 2 (an entry), CRC 1, and the tag and length of the 2,041
     * bytes of data that remain. Such a record can be parsed, and fails only its checksum.
     */
    private static final byte[] RECORD_PREFIX = {0x08, 0x02, 0x10, 0x01, 0x1a, (byte) 0xf9, 0x0f};

    void appendTo(Path wal) throws IOException {
        if (this == INTACT) {
            return;
        }
        Path segment = DirectoryTree.entries(wal).stream()
                .filter(file -> file.toString().endsWith(".wal"))
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new IOException(wal + " has no segment"));
        byte[] old = Files.readAllBytes(segment);
        ByteBuffer records = ByteBuffer.wrap(old);
        int end = 0;
        int checksum = 0;
        ByteBuffer record = WalSegment.takeRecord(records);
        while (record != null && record.hasRemaining()) {
            end = records.position();
            checksum = (int) new ProtoFields(record).number(2);
            record = WalSegment.takeRecord(records);
        }
        byte[] frame =
                switch (this) {
                    case DISCONTINUOUS -> intactFrame(WalSegment.ENTRY, DISTANT_ENTRY, checksum);
                    case FOREIGN -> intactFrame(WalSegment.METADATA, OTHER_METADATA, checksum);
                    case UNKNOWN -> intactFrame(UNKNOWN_TYPE, OTHER_METADATA, checksum);
                    case UNCOMMITTED -> intactFrame(WalSegment.SNAPSHOT, DISTANT_SNAPSHOT, checksum);
                    case BODILESS -> Arrays.copyOf(damagedFrame(end), Long.BYTES);
                    case CLIPPED -> Arrays.copyOf(damagedFrame(end), Long.BYTES / 2);
                    default -> damagedFrame(end);
                };
        byte[] bytes = Arrays.copyOf(old, end + frame.length);
        System.arraycopy(frame, 0, bytes, end, frame.length);
        Files.write(segment, bytes);
    }

    /** Returns the length and the bytes of a record that starts at the given offset of its file. */
    private byte[] damagedFrame(int offset) {
        byte[] frame = new byte[Long.BYTES + RECORD_BYTES - (this == TRUNCATED ? 1 : 0)];
        ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putLong(RECORD_BYTES);
        Arrays.fill(frame, Long.BYTES, frame.length, (byte) (this == BLANK ? 0 : 0xff));
        if (this == HOLED) {
            System.arraycopy(RECORD_PREFIX, 0, frame, Long.BYTES, RECORD_PREFIX.length);
            int hole = ((offset + Long.BYTES) / SECTOR_BYTES + 2) * SECTOR_BYTES - offset;
            Arrays.fill(frame, hole, hole + SECTOR_BYTES, (byte) 0);
        }
        return frame;
    }

    private static byte[] intactFrame(int type, byte[] data, int previousChecksum) throws IOException {
        ByteArrayOutputStream record = new ByteArrayOutputStream();
        CodedOutputStream fields = CodedOutputStream.newInstance(record);
        fields.writeInt64(1, type);
        fields.writeUInt32(2, extend(previousChecksum, data));
        fields.writeByteArray(3, data);
        fields.flush();
        return ByteBuffer.allocate(Long.BYTES + record.size())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(record.size())
                .put(record.toByteArray())
                .array();
    }

    /** Continues a checksum, which {@link java.util.zip.CRC32C} cannot. */
    private static int extend(int checksum, byte[] data) {
        int crc = ~checksum;
        for (byte next : data) {
            crc ^= Byte.toUnsignedInt(next);
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc >>> 1) ^ ((crc & 1) == 0 ? 0 : CASTAGNOLI);
            }
        }
        return ~crc;
    }
}
