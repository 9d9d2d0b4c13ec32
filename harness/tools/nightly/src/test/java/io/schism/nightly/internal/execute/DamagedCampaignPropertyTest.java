package io.schism.nightly.internal.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.Anomaly;
import io.schism.checkers.Verdict;
import io.schism.cli.CommandRun;
import io.schism.nightly.internal.assess.EarlierCampaigns;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.store.CampaignContents;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages one file of a shard whose last run has failed. Merging it, resuming it and reading it as an earlier night must
 * refuse it or keep the failure. Set {@code schism.seed} for other damage.
 */
class DamagedCampaignPropertyTest {
    private static final long SEED = Long.getLong("schism.seed", 1);
    private static final int CASES = 30;
    private static final String SHARD = "campaigns/simulated";
    private static final Failure STALE = new Failure("replay", Anomaly.STALE_READ, "", 1, "A stale read.");

    @TempDir(factory = InMemory.class)
    static Path originals;

    @TempDir(factory = InMemory.class)
    Path root;

    private int copies;

    @BeforeAll
    static void runBothShards() throws IOException {
        Files.writeString(originals.resolve("nightly.yaml"), "max-unknown: 10%\n");
        assertThat(shard(originals.resolve("1"), 1).run(call -> List.of()).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(shard(originals.resolve("2"), 2)
                        .run(call -> call.kind() == SimulatedCampaign.Kind.ON_REFERENCE
                                        || (call.kind() == SimulatedCampaign.Kind.PLANNED && call.number() == 1)
                                ? List.of()
                                : List.of(STALE))
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    private static SimulatedCampaign shard(Path runs, int number) {
        SimulatedCampaign campaign = new SimulatedCampaign(runs);
        campaign.matrix = Optional.of(originals.resolve("nightly.yaml"));
        campaign.plannedRuns = 4;
        campaign.shard = number;
        campaign.shards = 2;
        return campaign;
    }

    @ParameterizedTest(name = "written by an earlier build: {0}")
    @ValueSource(booleans = {false, true})
    void damageIsNeverGreen(boolean early) throws IOException {
        Random random = new Random(SEED);
        for (int i = 0; i < CASES; i++) {
            Path runs = copy("2", early);
            Path file = choose(runs.resolve(SHARD), random);
            String what = "seed " + SEED + ", case " + i + ": " + damage(file, random) + " " + file;

            CommandRun merged = merge(originals.resolve("1"), runs);
            assertThat(merged.exit()).as("%s%n%s", what, merged.out()).isNotZero();
            assertThat(merged.err()).as(what).doesNotContain("SCHISM_TRACE");
            if (!early && CampaignContents.RECORDS.contains(String.valueOf(file.getFileName()))) {
                assertThat(merged.err()).as(what).contains(file.toString());
            }
            EarlierCampaigns earlier = EarlierCampaigns.before(CampaignDirectory.named(runs, "tomorrow"));
            assertThat(!earlier.warnings().isEmpty()
                            || !earlier.latestFailingRuns().isEmpty())
                    .as(what)
                    .isTrue();
            assertThat(resumesAsValid(runs)).as(what).isFalse();
        }
    }

    @ParameterizedTest(name = "written by an earlier build: {0}")
    @ValueSource(booleans = {false, true})
    void mergeRefusesAShardThatLacksItsLastBytesOrItsLastLine(boolean early) throws IOException {
        Path runs = copy("2", early);
        assertThat(merge(originals.resolve("1"), runs).exit()).isEqualTo(1);
        Path file = runs.resolve(SHARD).resolve("campaign.jsonl");
        String whole = Files.readString(file);
        for (int length : List.of(whole.length() - 200, whole.stripTrailing().lastIndexOf('\n') + 1)) {
            Files.writeString(file, whole.substring(0, length));

            CommandRun merged = merge(originals.resolve("1"), runs);

            assertThat(merged.exit()).isEqualTo(70);
            assertThat(merged.err()).contains(file.toString()).hasLineCount(1);
        }
    }

    @Test
    void oneOfTwoShardsNeverPassesAlone() throws IOException {
        Path runs = copy("1", false);
        assertThat(merge(runs).out()).contains("shard 2 is missing");

        Path merged = root.resolve("merged-" + copies);
        Path again = root.resolve("again");
        try (Stream<Path> campaigns = Files.list(merged.resolve("campaigns"))) {
            String campaign = campaigns.findFirst().orElseThrow().toString();
            assertThat(CommandRun.of("nightly", "merge", campaign, "--runs=" + again)
                            .exit())
                    .isEqualTo(2);
        }

        Path file = runs.resolve(SHARD).resolve("shard.json");
        Files.writeString(file, Files.readString(file).replace("\"parts\":2", "\"parts\":1"));
        assertThat(merge(runs).err()).contains(file + " has changed");
        Files.delete(file);
        assertThat(merge(runs).err()).contains(file + " is missing");
    }

    @Test
    void runningCampaignDoesNotCoverUpTheLossOfARun() {
        SimulatedCampaign campaign = new SimulatedCampaign(root);
        campaign.plannedRuns = 3;

        assertThatThrownBy(() -> campaign.run(call -> {
                    if (call.kind() == SimulatedCampaign.Kind.PLANNED && call.number() == 3) {
                        dropLastRun(campaign.directory());
                    }
                    return call.kind() == SimulatedCampaign.Kind.ON_REFERENCE
                                    || (call.kind() == SimulatedCampaign.Kind.PLANNED && call.number() > 1)
                            ? List.of()
                            : List.of(STALE);
                }))
                .hasMessageContaining("has 1 run, but shard.json counts 2");
        assertThatThrownBy(() -> campaign.run(call -> List.of())).hasMessageContaining("shard.json counts 2");
    }

    /** The caller of shards on Kubernetes notes in its copy why one has not finished. */
    @Test
    void interruptionDoesNotCoverUpTheLossOfARun() throws IOException {
        CampaignDirectory shard = CampaignDirectory.at(copy("2", false).resolve(SHARD));
        CampaignShard interrupted =
                CampaignShard.read(shard.path()).orElseThrow().interrupted("the pod failed");
        interrupted.write(shard);
        dropLastRun(shard);

        assertThatThrownBy(() -> interrupted.write(shard)).hasMessageContaining("but shard.json counts");
    }

    @Test
    void earlyCampaignWithoutTimeForARunHasLostNothing() throws IOException {
        SimulatedCampaign campaign = new SimulatedCampaign(root);
        campaign.budget = Duration.ZERO;
        assertThat(campaign.run(call -> List.of()).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(campaign.directory().runsFile()).doesNotExist();
        toFirstVersion(campaign.directory().path().resolve("shard.json"));
        Files.writeString(campaign.directory().path().resolve("summary.json"), """
                {"verdict": "unknown", "reason": "%1$s", "failures": [],
                 "results": {"completeness": {"verdict": "unknown", "reason": "%1$s"}}}
                """.formatted(
                        "no canary has run, so this campaign may miss bugs"));

        assertThat(EarlierCampaigns.before(CampaignDirectory.named(root, "tomorrow"))
                        .warnings())
                .isEmpty();
        campaign.budget = Duration.ofHours(1);
        assertThat(campaign.run(call -> List.of()).verdict()).isEqualTo(Verdict.VALID);
    }

    private static void dropLastRun(CampaignDirectory campaign) {
        campaign.replace(campaign.runs().subList(0, campaign.runs().size() - 1));
    }

    @Test
    void secondMergeCompletesAnInterruptedCopy() throws IOException {
        Path shard = copy("1", false).resolve(SHARD);
        Files.writeString(shard.resolve("runs/history.jsonl"), "the whole history");
        Path part = Files.createDirectories(root.resolve("whole/" + SHARD + "/part-1/runs"));
        Files.writeString(part.resolve("history.jsonl"), "the wh");
        Files.writeString(part.resolve(".history.jsonl.part"), "the");

        var unused = CommandRun.of("nightly", "merge", shard.toString(), "--runs=" + root.resolve("whole"));

        assertThat(part.resolve("history.jsonl")).hasContent("the whole history");
        assertThat(part.resolve(".history.jsonl.part")).doesNotExist();
    }

    private static boolean resumesAsValid(Path runs) {
        try {
            return shard(runs, 2).run(call -> List.of()).verdict() == Verdict.VALID;
        } catch (RunStoreException | IllegalArgumentException refused) {
            return false;
        }
    }

    private CommandRun merge(Path... shards) {
        List<String> arguments =
                new ArrayList<>(List.of("nightly", "merge", "--runs=" + root.resolve("merged-" + ++copies)));
        Arrays.stream(shards).forEach(runs -> arguments.add(runs.resolve(SHARD).toString()));
        return CommandRun.of(arguments.toArray(String[]::new));
    }

    /** Returns a new runs directory with a shard. That of an earlier build does not state what it holds. */
    private Path copy(String shard, boolean early) throws IOException {
        Path from = originals.resolve(shard);
        Path to = root.resolve("copy-" + ++copies);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
        if (early) {
            toFirstVersion(to.resolve(SHARD).resolve("shard.json"));
        }
        return to;
    }

    private static void toFirstVersion(Path shardFile) throws IOException {
        Files.writeString(
                shardFile,
                Files.readString(shardFile)
                        .replace("\"formatVersion\":2", "\"formatVersion\":1")
                        .replaceFirst(",\"holds\":.*", "}"));
    }

    /** Prefers the files that decide the verdict. */
    private static Path choose(Path shard, Random random) throws IOException {
        try (Stream<Path> all = Files.walk(shard)) {
            List<Path> files = switch (random.nextInt(4)) {
                case 0 -> List.of(shard.resolve("campaign.jsonl"));
                case 1 -> all.filter(Files::isRegularFile).sorted().toList();
                default ->
                    Stream.concat(CampaignContents.RECORDS.stream(), CampaignContents.STATEMENTS.stream())
                            .map(shard::resolve)
                            .toList();
            };
            return files.get(random.nextInt(files.size()));
        }
    }

    private static String damage(Path file, Random random) throws IOException {
        byte[] content = Files.readAllBytes(file);
        int kind = random.nextInt(4);
        if (kind == 0 || content.length == 0) {
            Files.delete(file);
            return "deleted";
        }
        int position = (int) (random.nextDouble() * content.length);
        if (kind == 1) {
            content[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            Files.write(file, content);
            return "flipped a bit in byte " + position + " of";
        }
        while (kind == 2 && position > 0 && content[position - 1] != '\n') {
            position--;
        }
        Files.write(file, Arrays.copyOf(content, position));
        return "kept " + position + " bytes of";
    }
}
