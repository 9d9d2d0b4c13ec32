package io.schism.nightly.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Owner;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.KilledRuns;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.assess.Gate;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.budget.DiskBudget;
import io.schism.nightly.internal.budget.StoredRuns;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.SampleRuns;
import io.schism.results.spi.store.PublishedFiles;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants a user's files beside and inside every kind of directory that Schism cleans. */
class ForeignFilesTest {
    private static final List<String> NAMES = List.of(
            "NOTES.md",
            ".hidden",
            "history.jsonl.bak",
            "debug.log",
            "my plot.svg",
            "tls/mine.pem",
            "copy/run.json",
            "copy/history.jsonl",
            "mine/data/n1/wal",
            "latest");

    private static final List<String> RUN_FILES = List.of(
            "history/000000000000-000000000009.jsonl.gz",
            "raft.jsonl.gz",
            "nodes/n1/output.log",
            "tls/ca.pem",
            "application/a/output.log",
            "data/n1/member/wal");

    @TempDir
    Path root;

    /** Schism's files that must be gone in the end, which shows that each directory was cleaned. */
    private final List<Path> own = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void losesNone(long seed) throws IOException {
        Path runs = root.resolve("runs");
        StoredRuns.killed(runs.resolve("set/killed"));
        withFiles(runs.resolve("set/killed"));
        own.removeIf(file -> !file.endsWith("wal"));
        Path discarded = withFiles(StoredRuns.concluded(runs.resolve("set/discarded")));
        campaign(runs.resolve("campaigns/2027-01-03"));
        CampaignDirectory tonight = campaign(runs.resolve("campaigns/2027-01-04"));
        CampaignDirectory state = CampaignDirectory.at(runs.resolve("shards/2027-01-05"));
        own.add(StoredRuns.write(state.path().resolve("settings.json"), "{}"));
        Path shard = campaign(state.path().resolve("1")).path();
        new CampaignShard(1, 1, 0, "", false, "", false).write(CampaignDirectory.at(shard));
        own.removeIf(file -> file.startsWith(shard) && !PublishedFiles.includes(shard.relativize(file))); // not merged
        CampaignDirectory merged = CampaignDirectory.named(runs, "2027-01-05");
        MergedCampaign.of(Plugins.installed(), List.of(shard), merged);
        Path temporary = Files.createDirectory(root.resolve("tmp"));
        Path orphan = orphanIn(temporary);
        List<Path> foreign = plant(new Random(seed), orphan);

        KilledRuns.in(runs).forEach(run -> KilledRuns.removeNodeData(run, false));
        RunStore.at(runs).discard(RunStore.open(discarded));
        ScratchFiles.removeOrphans(temporary);
        MergedCampaign.of(Plugins.installed(), List.of(shard), merged);
        RemoteShards.discard(state);
        DiskBudget budget =
                DiskBudget.withEarlier(tonight, 0, new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0), line -> {});
        budget.releaseData();
        budget.enforce();

        assertThat(own).noneMatch(Files::exists);
        assertThat(foreign)
                .hasSizeGreaterThan(100)
                // What lay among a shard's runs has moved with them.
                .map(file -> file.startsWith(shard) && !Files.exists(file)
                        ? MergedCampaign.partOf(merged, 0).resolve(shard.relativize(file))
                        : file)
                .allSatisfy(file -> assertThat(file).hasContent("mine"));
    }

    private CampaignDirectory campaign(Path path) throws IOException {
        CampaignDirectory campaign = CampaignDirectory.at(path);
        campaign.add(SampleRuns.run(1, ""));
        Path run = withFiles(StoredRuns.concluded(path.resolve("runs/1")));
        withFiles(StoredRuns.concluded(run.resolve("shrunk/runs/set/1")));
        withFiles(StoredRuns.concluded(run.resolve("trials/set/1")));
        return campaign;
    }

    private Path withFiles(Path run) throws IOException {
        for (String name : RUN_FILES) {
            own.add(StoredRuns.write(run.resolve(name), ""));
        }
        StoredRuns.write(run.resolve("data/.inventory"), String.join("\0", "./n1", "./n1/member", "./n1/member/wal"));
        return run;
    }

    /** Returns the content of a dead process's temporary directory. */
    private Path orphanIn(Path parent) throws IOException {
        Path content = ScratchFiles.directory(parent, "explore");
        own.add(StoredRuns.write(content.resolve("n1.log"), ""));
        Owner self = Owner.current();
        Owner dead = new Owner(self.machine(), self.boot(), self.namespace(), self.pid(), 0);
        Path marker = content.resolveSibling(".schism-temporary");
        Files.writeString(marker, Files.readString(marker).replace(self.toString(), dead.toString()));
        return content;
    }

    /** Puts a file, or a link to a directory of files, into every directory but a process's private one. */
    private List<Path> plant(Random random, Path privateDirectory) throws IOException {
        List<Path> directories;
        try (Stream<Path> all = Files.walk(root)) {
            directories = all.filter(Files::isDirectory)
                    .filter(directory -> !directory.equals(privateDirectory))
                    .sorted()
                    .toList();
        }
        Path elsewhere = StoredRuns.concluded(root.resolve("elsewhere"));
        StoredRuns.write(elsewhere.resolve("history.jsonl"), "mine");
        List<Path> planted = new ArrayList<>();
        for (Path directory : directories) {
            Path file = directory.resolve(NAMES.get(random.nextInt(NAMES.size())));
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                continue;
            }
            Files.createDirectories(file.resolveSibling(""));
            planted.add(
                    random.nextInt(4) == 0
                            ? Files.createSymbolicLink(file, elsewhere).resolve("history.jsonl")
                            : Files.writeString(file, "mine"));
        }
        return planted;
    }
}
