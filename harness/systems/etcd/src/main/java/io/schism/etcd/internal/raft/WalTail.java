package io.schism.etcd.internal.raft;

import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;

/** A damaged record after the last one of a write-ahead log. */
enum WalTail {
    /** There is no such record. */
    INTACT,
    /** One sector in its middle did not reach the disk. */
    HOLED,
    /** Only its length reached the disk. */
    BLANK,
    /** The file ends just before the record does. */
    TRUNCATED,
    /** It cannot be parsed, although no sector is missing. */
    GARBLED;

    private static final int SECTOR_BYTES = 512;
    private static final int RECORD_BYTES = 2048;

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
        int end = endOfRecords(ByteBuffer.wrap(old));
        int body = end + Long.BYTES;
        byte[] bytes = Arrays.copyOf(old, body + RECORD_BYTES - (this == TRUNCATED ? 1 : 0));
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(end, RECORD_BYTES);
        Arrays.fill(bytes, body, bytes.length, (byte) (this == BLANK ? 0 : 0xff));
        if (this == HOLED) {
            System.arraycopy(RECORD_PREFIX, 0, bytes, body, RECORD_PREFIX.length);
            int hole = (body / SECTOR_BYTES + 2) * SECTOR_BYTES;
            Arrays.fill(bytes, hole, hole + SECTOR_BYTES, (byte) 0);
        }
        Files.write(segment, bytes);
    }

    private static int endOfRecords(ByteBuffer segment) throws IOException {
        int end = 0;
        ByteBuffer record = WalSegment.takeRecord(segment);
        while (record != null && record.hasRemaining()) {
            end = segment.position();
            record = WalSegment.takeRecord(segment);
        }
        return end;
    }
}
