package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.Loss;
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
import org.junit.jupiter.params.provider.EnumSource;

class InProcessDiskTest {
    @TempDir
    Path root;

    private final List<String> paths = new ArrayList<>();
    private Decision decision = Decision.PROCEED;
    private InProcessDisk disk;
    private FileChannel log;

    @BeforeEach
    void writeTenDurableBytes() throws IOException {
        disk = new InProcessDisk(new Node("n1"), root, operation -> {
            paths.add(operation.path());
            return decision;
        });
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
        Loss loss = disk.losePower(new PowerCut(PowerCut.Kind.PAGES, pages));

        assertThat(loss.files().isEmpty()).isEqualTo(size == 10_010);
        assertThat(Files.readString(root.resolve("log"))).isEqualTo("\0".repeat(10) + "x".repeat(size - 10));
        assertThat(disk.bypassedBy()).isEmpty();
    }

    @Test
    void followsAnOpenFileThroughARename() throws IOException {
        disk.rename(root.resolve("log"), root.resolve("sealed"));
        log.force(true);

        assertThat(paths).endsWith("sealed");
        assertThat(disk.losePower(PowerCut.parse("undo=100")).undone()).isEmpty();
    }

    @Test
    void keepsWhatAMappingMayHaveSynced() throws IOException {
        log.write(ByteBuffer.allocate(10));
        log.map(FileChannel.MapMode.READ_WRITE, 0, 20).force();

        assertThat(disk.losePower(PowerCut.parse("undo=100")).bytes()).isZero();
        assertThat(disk.bypassedBy()).contains("log");
    }

    @ParameterizedTest
    @EnumSource(PowerCut.Kind.class)
    void keepsSyncedDataAndWholeSectorsAndNeverMixesInTruncatedData(PowerCut.Kind kind) throws IOException {
        for (int amount = 0; amount <= 100; amount += 10) {
            log.truncate(0).write(StandardCharsets.US_ASCII.encode("s".repeat(100) + "t".repeat(900)));
            log.force(true);
            log.truncate(100).write(StandardCharsets.US_ASCII.encode("n".repeat(10 * 512 - 100)));

            disk.losePower(new PowerCut(kind, amount));

            assertThat(Files.readString(root.resolve("log")).replace('\0', '0'))
                    .as("%s=%d", kind, amount)
                    .matches("s{100}(|t{900}|(n{412}|0{412})(n{512}|0{512})*)");
            assertThat(disk.bypassedBy()).isEmpty();
        }
    }

    @Test
    void aFailedWriteChangesNeitherTheFileNorTheBuffer() throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(5);
        decision = Decision.FAIL;

        assertThatIOException().isThrownBy(() -> log.write(bytes));

        assertThat(bytes.remaining()).isEqualTo(5);
        assertThat(log.size()).isEqualTo(10);
    }
}
