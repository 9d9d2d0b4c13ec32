package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InProcessDiskTest {
    @TempDir
    Path root;

    private final List<String> paths = new ArrayList<>();
    private InProcessDisk disk;
    private FileChannel log;

    @BeforeEach
    void writeTenDurableBytes() throws IOException {
        disk = new InProcessDisk(new Node("n1"), root, operation -> paths.add(operation.path()));
        log = disk.open(
                root.resolve("log"),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        log.write(ByteBuffer.allocate(10));
        log.force(false);
    }

    @AfterEach
    void close() throws IOException {
        disk.close();
    }

    @ParameterizedTest
    @CsvSource({"0, 10", "1, 4096", "2, 8192", "9, 10010"})
    void tearsAnUnsyncedWriteOnlyAtAPageBoundary(int pages, int size) throws IOException {
        log.write(StandardCharsets.US_ASCII.encode("x".repeat(10_000)));
        disk.writeBackPages(pages);
        disk.loseUnsynced(0);

        assertThat(Files.readString(root.resolve("log"))).isEqualTo("\0".repeat(10) + "x".repeat(size - 10));
        assertThat(disk.bypassedBy()).isEmpty();
    }

    @Test
    void followsAnOpenFileThroughARename() throws IOException {
        disk.rename(root.resolve("log"), root.resolve("sealed"));
        log.force(true);

        assertThat(paths).endsWith("sealed");
        assertThat(disk.loseUnsynced(1).undone()).isEmpty();
    }

    @Test
    void keepsWhatAMappingMayHaveSynced() throws IOException {
        log.write(ByteBuffer.allocate(10));
        log.map(FileChannel.MapMode.READ_WRITE, 0, 20).force();

        assertThat(disk.loseUnsynced(1).bytes()).isZero();
        assertThat(disk.bypassedBy()).contains("log");
    }
}
