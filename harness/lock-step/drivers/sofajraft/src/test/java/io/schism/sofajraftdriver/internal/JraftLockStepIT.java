package io.schism.sofajraftdriver.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.application.Application;
import io.schism.explore.Explorer;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.sofajraft.bank.JraftBanks;
import io.schism.sofajraft.spi.JraftStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JraftLockStepIT {
    @TempDir
    Path runs;

    @Test
    void correctBankPasses() {
        explorer(JraftBanks.correct())
                .timeLimit(Duration.ofSeconds(30))
                .shrinkLimit(Duration.ofMinutes(2))
                .explore();
    }

    @Test
    void detectsAConsumedBuffer() {
        assertThatThrownBy(explorer(JraftBanks.consuming())::explore).hasMessageContaining("getData().duplicate()");
    }

    @Test
    void namesTheSnapshotFileThatWasNotSynced() throws IOException {
        assumeTrue(NodeDisks.probe().isEmpty(), "RocksDB needs FUSE to lose power");
        Path schedule = powerFailureAfterSnapshot();

        assertThatThrownBy(() -> explorer(JraftBanks.unsynced()).replay(schedule))
                .hasMessageContaining("on n1 discarded unsynced writes to snapshot/snapshot_2/accounts; sync");
        explorer(JraftBanks.correct()).replay(schedule);
    }

    @Test
    void namesNoFileIfOnlyTheLibraryLostWrites() throws IOException {
        Path schedule = powerFailureAfterSnapshot();

        assertThatThrownBy(() -> explorer(JraftBanks.forgetful()).replay(schedule))
                .hasMessageContaining("State diverged")
                .hasMessageNotContaining("unsynced");
    }

    private Path powerFailureAfterSnapshot() throws IOException {
        return Files.writeString(runs.resolve("test.schedule"), """
                system bank
                cluster voters=1 disks=on workload=application
                write n1 open(alice) "open alice"
                compact n1
                power n1
                """);
    }

    @Test
    void keyValueStoreReproducesTheStaleReadOfTheLibrary() {
        Path schedule = Path.of("../../../../docs/found/jraft-stale-reads-while-replacing.schedule");

        assertThatThrownBy(() -> Explorer.of(new JraftStore()).runs(runs).replay(schedule))
                .hasMessageContaining("read-index-confirmed");
    }

    private Explorer explorer(Application<?> bank) {
        return Explorer.of(bank)
                .seed(1)
                .timeLimit(Duration.ofSeconds(15))
                .shrinkLimit(Duration.ofSeconds(3))
                .runs(runs);
    }
}
