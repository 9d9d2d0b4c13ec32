package io.schism.linux.spi.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.DataFiles;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.control.Damage;
import io.schism.nemesis.control.Damage.Kind;
import io.schism.nemesis.control.Damage.Part;
import io.schism.nemesis.control.DiskImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parts of {@link NodeDisks} that need no mount. */
@Timeout(300)
final class NodeDisksTest {
    private static final Node N1 = new Node("n1");

    @TempDir
    Path run;

    @Test
    void corruptsUsedPartOfNewestMatchingFile() throws IOException {
        NodeDisks disks = NodeDisks.create(List.of(N1), run);
        disks.files(new DataFiles(List.of("glob:wal/*.wal"), List.of("glob:snap/*.snap", "glob:snap/db")));
        disks.close();
        Path log = Files.createDirectories(run.resolve("data/n1/wal")).resolve("1.wal");
        byte[] written = new byte[100_000];
        Arrays.fill(written, 0, 1_000, (byte) 7);
        Files.write(log, written);

        Damage.Result flipped = disks.damage(N1, new Damage(Part.WAL, Kind.FLIP, 3), 42);

        byte[] after = Files.readAllBytes(log);
        assertThat(flipped).isEqualTo(new Damage.Result("3 bits flipped in the 1000 bytes of wal/1.wal", 3));
        assertThat(after).hasSize(100_000).isNotEqualTo(written);
        assertThat(Arrays.mismatch(after, written)).isLessThan(1_000);
        Damage.Result truncation = disks.damage(N1, new Damage(Part.WAL, Kind.TRUNCATE, 3), 42);
        assertThat(truncation.message())
                .isEqualTo("truncated the last " + truncation.changedBytes() + " of the 1000 bytes of wal/1.wal");
        assertThat(truncation.changedBytes()).isEqualTo(1_000 - Files.size(log));
        assertThat(Files.size(log)).isBetween(500L, 1_000L);
        assertThatThrownBy(() -> disks.damage(N1, new Damage(Part.SNAPSHOT, Kind.FLIP, 3), 42))
                .isInstanceOf(FaultSkippedException.class)
                .hasMessageContaining("there is no snapshot");

        Files.createFile(Files.createDirectories(run.resolve("data/n1/snap")).resolve("1.snap"));

        assertThatThrownBy(() -> disks.damage(N1, new Damage(Part.SNAPSHOT, Kind.FLIP, 3), 42))
                .isInstanceOf(FaultSkippedException.class)
                .hasMessageContaining("is empty");
    }

    @Test
    void reportsReasonWhenUnsupported() {
        NodeDisks disks = NodeDisks.unsupported("the Docker daemon is remote");

        assertThat(disks.unsupportedReason(new DiskImpairment.Full())).contains("the Docker daemon is remote");
        assertThat(disks.lossUnsupportedReason()).contains("the Docker daemon is remote");
        assertThat(disks.data(N1)).isEmpty();
    }
}
