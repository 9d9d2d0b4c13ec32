package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.SampleRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskBudgetTest {
    private static final int BUDGET_BYTES = 10_000;

    @TempDir
    Path directory;

    private DiskBudget budget;
    private Path history;

    @BeforeEach
    void recordAValidRun() throws IOException {
        CampaignDirectory campaign = CampaignDirectory.at(directory);
        campaign.add(SampleRuns.run(1, ""));
        history = write("runs/1", "history.jsonl", 1);
        budget = new DiskBudget(campaign, BUDGET_BYTES, Assertions::fail);
    }

    @Test
    void skipsTheMountedDisksOfARunInProgress() throws IOException {
        write("runs/2/nodes/n1", "output.log", 1);
        write("runs/2/disks/n1", "wal", BUDGET_BYTES);

        budget.enforce();

        assertThat(history).exists();
    }

    @Test
    void countsTheDataBehindThoseDisksWhateverItsName() throws IOException {
        write("runs/2/nodes/n1", "output.log", 1);
        Path data = write("runs/2/data/n1/disks", "wal", BUDGET_BYTES);

        budget.enforce();

        assertThat(history).doesNotExist();
        assertThat(data).exists();
    }

    private Path write(String parent, String name, int bytes) throws IOException {
        return Files.write(Files.createDirectories(directory.resolve(parent)).resolve(name), new byte[bytes]);
    }
}
