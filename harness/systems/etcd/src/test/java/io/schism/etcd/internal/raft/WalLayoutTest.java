package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalLayoutTest {
    @TempDir
    Path wal;

    @ParameterizedTest
    @CsvSource({
        "1, 8, 2, true, 2 intact segments",
        "2, 8, 2, true, should be named",
        "1, 7, 2, true, should be named",
        "1, 8, 0, true, unaligned record",
        "1, 8, 2, false, does not begin with"
    })
    void reportsTheFirstDefect(int sequence, int index, int padding, boolean hasState, String description)
            throws IOException {
        write(0, 0, 2, WalSegment.ENTRY);
        int third = hasState ? WalSegment.STATE : WalSegment.ENTRY;
        write(sequence, index, padding, WalSegment.CHECKSUM, WalSegment.METADATA, third);

        assertThat(WalLayout.describe(wal)).contains(description);
    }

    /** Writes records of six bytes, whose data is an entry with index 7. */
    private void write(int sequence, int index, int padding, int... types) throws IOException {
        ByteBuffer frames = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
        for (int type : types) {
            byte[] record = {0x08, (byte) type, 0x1a, 0x02, 0x18, 0x07};
            frames.putLong(record.length | ((long) padding << 56)).put(record).put(new byte[padding]);
        }
        Files.write(wal.resolve(String.format(Locale.ROOT, "%016x-%016x.wal", sequence, index)), frames.array());
    }
}
