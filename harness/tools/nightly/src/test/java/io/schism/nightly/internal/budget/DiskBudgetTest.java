package io.schism.nightly.internal.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DiskBudgetTest {
    private static final int BUDGET_BYTES = 1_000_000;

    @TempDir
    Path directory;

    private final List<String> warnings = new ArrayList<>();
    private CampaignDirectory campaign;
    private DiskBudget budget;
    private Path history;

    @BeforeEach
    void recordAValidRun() throws IOException {
        campaign = CampaignDirectory.at(directory);
        campaign.add(SampleRuns.run(1, ""));
        history = write("runs/1", "history.jsonl", 1);
        budget = new DiskBudget(campaign, BUDGET_BYTES, new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0), warnings::add);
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

    @Test
    @EnabledOnOs(OS.LINUX)
    void countsNeitherTheHolesOfAFileNorItsFurtherLinks() throws IOException {
        Path wal = write("runs/2/data/n1", "wal", BUDGET_BYTES * 2 / 3);
        try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "rw")) {
            file.setLength(64L * BUDGET_BYTES);
        }
        Files.createLink(wal.resolveSibling("link"), wal);

        budget.enforce();

        assertThat(history).exists();

        write("runs/2/data/n2", "wal", BUDGET_BYTES * 2 / 3);
        budget.enforce();

        assertThat(history).doesNotExist();
    }

    @Test
    void reducesValidRunsFirstThenOldFailuresAndNeverANewOne() throws IOException {
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
        campaign.add(SampleRuns.run(5, "", lost.withComparison(new ReferenceEvidence.SameBuild())));
        Path example = write("runs/5", "history.jsonl", 1);
        campaign.add(SampleRuns.run(2, "", lost.withComparison(new ReferenceEvidence.SameBuild())));
        campaign.add(SampleRuns.run(3, ""));
        Path old = write("runs/2", "history.jsonl", BUDGET_BYTES / 2);
        Path reproducer = write("runs/2/shrunk", "reproducer.yaml", 1);
        Path trial = write("runs/2/shrunk/runs/set/1", "history.jsonl", 1);
        Path valid = write("runs/3", "history.jsonl", BUDGET_BYTES / 2);

        budget.enforce();

        assertThat(valid).doesNotExist();
        assertThat(old).exists();

        campaign.add(SampleRuns.run(4, "", lost));
        Path rejected = write("runs/4", "history.jsonl", BUDGET_BYTES);
        budget.enforce();
        budget.enforce();

        assertThat(List.of(old, trial)).noneMatch(Files::exists);
        assertThat(List.of(reproducer, example, rejected)).allMatch(Files::exists);
        assertThat(warnings).singleElement().asString().contains("more than --keep");
    }

    @Test
    void boundsAllNightsTogetherAndGivesUpARejectedRunOnlyForALaterOneWithItsFailure() throws IOException {
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
        CampaignDirectory yesterday = CampaignDirectory.named(directory, "2027-01-04");
        yesterday.add(SampleRuns.run(1, "").at("etcd", "part-1/runs/1"));
        yesterday.add(SampleRuns.run(2, "", lost));
        Path valid = write("campaigns/2027-01-04/part-1/runs/1", "history.jsonl", 4 * BUDGET_BYTES);
        Path report = write("campaigns/2027-01-04/part-1/runs/1", "report.html", 2 * BUDGET_BYTES);
        Path rejected = write("campaigns/2027-01-04/runs/2", "history.jsonl", 2 * BUDGET_BYTES);
        CampaignDirectory tonight = CampaignDirectory.named(directory, "2027-01-05");
        tonight.add(SampleRuns.run(1, "", lost));
        Gate gate = new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0);
        DiskBudget all = DiskBudget.withEarlier(tonight, 10 * BUDGET_BYTES, gate, warnings::add);
        List<List<Path>> remaining = new ArrayList<>();

        for (int size : List.of(1, 5, 7, 9)) {
            write("campaigns/2027-01-05/runs/1", "history.jsonl", size * BUDGET_BYTES);
            all.enforce();
            remaining.add(
                    Stream.of(valid, report, rejected).filter(Files::exists).toList());
        }

        assertThat(remaining)
                .isEqualTo(List.of(
                        List.of(valid, report, rejected), List.of(report, rejected), List.of(rejected), List.of()));
        assertThat(yesterday.runs()).hasSize(2);
        assertThat(warnings).hasSize(3).allMatch(line -> line.contains("campaign 2027-01-04, because of --keep"));
    }

    @Test
    void keepsOneFullRunOfEachOpenFailureOfEarlierNights() throws IOException {
        Failure lost = new Failure("replay", Anomaly.LOST_WRITE, "", 1, "Lost write.");
        Failure stale = new Failure("replay", Anomaly.STALE_READ, "", 1, "Stale read.");
        Failure known = new Failure("replay", Anomaly.LEASE_EXPIRED_EARLY, "lease-bug", 1, "Lease expired.");
        Path superseded = failing("2027-01-03", 1, lost);
        Path onlyStale = failing("2027-01-03", 2, stale);
        Path latestLost = failing("2027-01-04", 1, lost);
        Path repeated = failing("2027-01-04", 2, lost);
        Path accepted = failing("2027-01-04", 3, known);
        // As from a shard that has delivered only the summary.
        Files.delete(failing("2027-01-04", 4, stale));
        CampaignDirectory tonight = CampaignDirectory.named(directory, "2027-01-05");
        tonight.add(SampleRuns.run(1, ""));
        Gate gate = new Gate(new Baseline(KnownBug.parse("- {id: lease-bug, reason: known}")), LocalDate.EPOCH, 0);

        DiskBudget.withEarlier(tonight, 0, gate, warnings::add).enforce();

        assertThat(Stream.of(superseded, onlyStale, latestLost, repeated, accepted)
                        .filter(Files::exists))
                .containsExactly(onlyStale, latestLost);
        assertThat(List.of(onlyStale, latestLost))
                .allMatch(history -> Files.exists(history.resolveSibling("run.json")));
    }

    /** Returns the history of the run. */
    private Path failing(String night, int number, Failure failure) throws IOException {
        CampaignDirectory.named(directory, night).add(SampleRuns.run(number, "", failure));
        return write("campaigns/" + night + "/runs/" + number, "history.jsonl", 1);
    }

    private Path write(String parent, String name, int bytes) throws IOException {
        if (name.equals("history.jsonl")) {
            StoredRuns.concluded(directory.resolve(parent));
        }
        byte[] incompressible = new byte[bytes];
        new Random(1).nextBytes(incompressible);
        return Files.write(Files.createDirectories(directory.resolve(parent)).resolve(name), incompressible);
    }
}
