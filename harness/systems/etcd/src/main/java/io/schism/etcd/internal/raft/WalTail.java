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

    /** The type of an entry, a checksum, and the length of the data that fills the rest of the record. */
    private static final byte[] FIELDS = {0x08, 0x02, 0x10, 0x01, 0x1a, (byte) 0xf9, 0x0f};

    void appendTo(Path wal) throws IOException {
        if (this == INTACT) {
            return;
        }
        Path segment = DirectoryTree.entries(wal).stream()
                .filter(file -> file.toString().endsWith(".wal"))
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new IOException(wal + " has no segment"));
        byte[] old = Files.readAllBytes(segment);
        int end = endOfRecords(ByteBuffer.wrap(old).order(ByteOrder.LITTLE_ENDIAN));
        int body = end + Long.BYTES;
        byte[] bytes = Arrays.copyOf(old, body + RECORD_BYTES - (this == TRUNCATED ? 1 : 0));
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(end, RECORD_BYTES);
        Arrays.fill(bytes, body, bytes.length, (byte) (this == BLANK ? 0 : 0xff));
        if (this == HOLED) {
            System.arraycopy(FIELDS, 0, bytes, body, FIELDS.length);
            int hole = (body / SECTOR_BYTES + 2) * SECTOR_BYTES;
            Arrays.fill(bytes, hole, hole + SECTOR_BYTES, (byte) 0);
        }
        Files.write(segment, bytes);
    }

    /** A record follows its length, and is padded to a multiple of eight bytes. */
    private static int endOfRecords(ByteBuffer segment) {
        int end = 0;
        while (end < segment.limit() && segment.getInt(end) != 0) {
            end += Long.BYTES + (segment.getInt(end) + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
        }
        return end;
    }
}
