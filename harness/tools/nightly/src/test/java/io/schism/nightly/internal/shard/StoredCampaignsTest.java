package io.schism.nightly.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.json.Json;
import io.schism.checkers.Verdict;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.format.CallerFiles;
import io.schism.nightly.internal.format.ShardFile;
import io.schism.nightly.internal.format.StoredSamples;
import io.schism.nightly.internal.format.SummaryFile;
import io.schism.nightly.internal.plan.CampaignTarget;
import io.schism.nightly.internal.plan.StoredPlan;
import io.schism.nightly.internal.report.CampaignReport;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.format.ResultFormats;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Tests that the campaigns which earlier builds have stored keep their results, and that no file is misread. */
class StoredCampaignsTest {
    private static final String BUG = "etcd-serializable-reads";
    private static final Baseline ACCEPTED = new Baseline(List.of(KnownBug.of(BUG, "we read from followers")));

    /** The keys of these objects are data. */
    private static final List<String> MAPS = List.of("metrics", "set", "settings", "diagnoses", "leftOut");

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            early-comparison   | invalid  | b20a46e9 new 1, etcd-serializable-reads new 2 | ''
            early-survey       | accepted | ''                                            | ratis-linearizable-reads, ratis-skipped-joint-consensus
            unversioned        | invalid  | etcd-serializable-reads new 1                 | ''
            unversioned-killed | unknown  | ''                                            | ''
            """)
    void mergesWithTheSameVerdictAndIds(String name, String verdict, String failures, String old) throws IOException {
        Path shard = copy(name);

        MergedCampaign.of(Plugins.installed(), List.of(shard), merged());

        JsonNode summary = tree(merged().path().resolve("summary.json"));
        assertThat(summary.path("verdict").asString()).isEqualTo(verdict);
        assertThat(summary.path("failures")
                        .valueStream()
                        .map(each -> each.path("id").asString() + " "
                                + each.path("status").asString() + " " + each.path("violations")))
                .containsExactlyInAnyOrderElementsOf(items(failures));
        assertThat(summary.path("old").valueStream().map(each -> each.path("id").asString()))
                .containsExactlyInAnyOrderElementsOf(items(old));
        assertThat(Files.readString(merged().page()))
                .contains(Stream.concat(
                                Stream.of(merged().name()),
                                Stream.of("failures", "old", "undecided")
                                        .flatMap(key -> summary.path(key).findValuesAsString("id").stream()))
                        .toList());
        assertThat(merged().runs().stream().map(CampaignRun::fingerprints))
                .isEqualTo(CampaignDirectory.at(shard).runs().stream()
                        .map(CampaignRun::fingerprints)
                        .toList());
    }

    /** Shards of one plan that ran on different builds of Schism can be merged only if this holds. */
    @ParameterizedTest
    @ValueSource(strings = {"early-comparison", "early-survey", "unversioned", "unversioned-killed"})
    void planKeepsItsDigest(String name) {
        Path shard = StoredSamples.ROOT.resolve(name);

        assertThat(StoredPlan.in(shard).map(StoredPlan::digest))
                .isPresent()
                .isEqualTo(CampaignShard.read(shard).map(CampaignShard::plan));
    }

    @ParameterizedTest
    @ValueSource(strings = {"early-comparison", "unversioned", "unversioned-killed"})
    void writesTheStoredKeysAndTheVersion(String name) throws IOException {
        Path stored = StoredSamples.ROOT.resolve(name);
        CampaignDirectory written = merged();

        written.write("campaign.jsonl", Files.readString(stored.resolve("campaign.jsonl")));
        written.replace(written.runs());
        CampaignTarget.write(CampaignTarget.read(stored), written);
        BaselineFile.store(BaselineFile.storedIn(stored), written);
        written.write("plan.json", StoredPlan.in(stored).orElseThrow().json());
        String shard = Files.readString(stored.resolve("shard.json"));

        assertThat(tree(Json.line(ShardFile.FORMAT.write(ShardFile.FORMAT.read(shard)))))
                .isEqualTo(((ObjectNode) tree(shard)).put("formatVersion", 2L));
        for (String file : List.of("campaign.jsonl", "targets.jsonl", "baseline.jsonl", "plan.json")) {
            assertThat(Files.readAllLines(written.path().resolve(file)).stream().map(StoredCampaignsTest::tree))
                    .as(file)
                    .isEqualTo(Files.readAllLines(stored.resolve(file)).stream()
                            .map(StoredCampaignsTest::versioned)
                            .toList());
        }
    }

    @Test
    void summaryKeepsItsKeys() throws IOException {
        assertThat(keysOfSummary("unversioned"))
                .contains("/formatVersion")
                .containsAll(namesOfKeys(StoredSamples.ROOT.resolve("unversioned/summary.json")));
        assertThat(keysOfSummary("early-survey"))
                .contains("/old/id", "/old/title", "/old/software", "/old/advice", "/old/report", "/old/exposure")
                .contains("/old/newHarm", "/old/symptoms/anomaly", "/old/symptoms/harm", "/old/symptoms/needs/shrunk")
                .contains(
                        "/old/symptoms/realTime", "/old/symptoms/rate", "/old/symptoms/link", "/old/symptoms/command");
        assertThat(SummaryFile.FORMAT.version()).isEqualTo(ResultFormats.SUMMARY.version());
    }

    @Test
    void renamedKeyIsRefusedAndDoesNotMakeAnAcceptedFailureNew() throws IOException {
        Path shard = copy("unversioned");
        assertThat(merge(shard).verdict()).isNotEqualTo(Verdict.INVALID);
        Path file = shard.resolve("campaign.jsonl");

        Files.writeString(file, Files.readString(file).replace("\"bug\":", "\"knownBug\":"));

        assertThatThrownBy(() -> merge(shard))
                .isInstanceOf(RunStoreException.class)
                .hasMessageStartingWith(file + " lacks the key \"failures.bug\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"early-comparison", "early-survey", "unversioned"})
    void refusesEveryRenamedKeyOfARun(String name) throws IOException {
        CampaignDirectory campaign = merged();
        for (String line : Files.readAllLines(StoredSamples.ROOT.resolve(name).resolve("campaign.jsonl"))) {
            for (String key : keysOf(tree(line), "")) {
                JsonNode changed = tree(line);
                ObjectNode parent = (ObjectNode) changed.at(key.substring(0, key.lastIndexOf('/')));
                parent.set("renamed", parent.remove(key.substring(key.lastIndexOf('/') + 1)));
                Files.createDirectories(campaign.path());
                Files.writeString(campaign.runsFile(), changed + "\n");

                assertThatThrownBy(campaign::runs, key)
                        .isInstanceOf(RunStoreException.class)
                        .hasMessageContaining("campaign.jsonl");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"campaign.jsonl", "targets.jsonl", "baseline.jsonl", "plan.json", "shard.json"})
    void mergeRefusesANewerVersionAndAnUnknownKeyByName(String name) throws IOException {
        Path shard = copy("early-survey");
        Path file = shard.resolve(name);
        String content = Files.readString(file).substring(1);

        Files.writeString(file, "{\"formatVersion\":99," + content);
        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(shard), merged()))
                .hasMessageStartingWith(file + " has format version 99")
                .hasMessageEndingWith("upgrade Schism");

        Files.writeString(file, "{\"surplus\":1," + content);
        assertThatThrownBy(() -> MergedCampaign.of(Plugins.installed(), List.of(shard), merged()))
                .hasMessageContainingAll(file.toString(), "surplus");
        assertThat(merged().path()).doesNotExist();
    }

    @Test
    void continuesAnUnversionedCampaignAfterATornLine() throws IOException {
        CampaignDirectory campaign = CampaignDirectory.at(copy("unversioned"));
        List<CampaignRun> runs = campaign.runs();
        String line = CampaignDirectory.lines(runs);
        Files.writeString(campaign.runsFile(), line.substring(0, line.length() / 2), StandardOpenOption.APPEND);
        assertThat(campaign.runs()).isEqualTo(runs);

        campaign.add(runs.getFirst());

        assertThat(campaign.runs()).containsExactly(runs.getFirst(), runs.getFirst());
    }

    static Stream<Arguments> stateFiles() {
        return Map.<StoredFormat<?>, String>of(
                        CallerFormats.SETTINGS, "{\"options\":\"--shards 2 --seed 1\"}",
                        CallerFormats.JOB, "{\"name\":\"schism-night\",\"context\":\"ci\",\"namespace\":\"test\"}",
                        CallerFormats.PATHS, "{\"aliases\":{\"/work/nightly.yaml\":\"nightly.yaml\"}}",
                        CallerFiles.Caller.FORMAT,
                                "{\"node\":\"a\",\"seen\":\"2027-01-05T15:05:04.319Z\",\"reported\":true}",
                        CallerFormats.LOST_NODE, "{\"name\":\"b\"}",
                        CallerFormats.LOSS, "{\"clause\":\"its caller was lost\"}")
                .entrySet()
                .stream()
                .map(file -> Arguments.of(file.getValue(), file.getKey()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("stateFiles")
    <T> void stateOfAnUnfinishedCampaignKeepsItsKeys(String unversioned, StoredFormat<T> format) throws IOException {
        StoredSamples.assertKeepsKeys(unversioned, format);
    }

    private List<String> keysOfSummary(String name) throws IOException {
        CampaignDirectory merged = CampaignDirectory.named(root.resolve("runs-of-" + name), "merged");
        MergedCampaign.of(Plugins.installed(), List.of(copy(name)), merged);
        return namesOfKeys(merged.path().resolve("summary.json"));
    }

    private static List<String> namesOfKeys(Path file) throws IOException {
        return keysOf(tree(file), "").stream()
                .map(key -> key.replaceAll("/\\d+", ""))
                .toList();
    }

    private CampaignReport merge(Path shard) {
        return MergedCampaign.of(Plugins.installed(), List.of(shard), merged(), ACCEPTED);
    }

    private CampaignDirectory merged() {
        return CampaignDirectory.named(root.resolve("runs"), "merged");
    }

    private Path copy(String name) throws IOException {
        Path copy = Files.createDirectory(root.resolve(name));
        try (Stream<Path> files = Files.list(StoredSamples.ROOT.resolve(name))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }

    /** Returns a JSON pointer to each key of the format in a value. */
    private static List<String> keysOf(JsonNode value, String pointer) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            keys.addAll(keysOf(value.get(i), pointer + "/" + i));
        }
        boolean data = MAPS.stream().anyMatch(map -> pointer.endsWith("/" + map)) && value.isObject();
        value.forEachEntry((key, member) -> {
            if (!data) {
                keys.add(pointer + "/" + key);
            }
            keys.addAll(keysOf(member, pointer + "/" + key));
        });
        return keys;
    }

    private static List<String> items(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(", "));
    }

    private static JsonNode versioned(String json) {
        return ((ObjectNode) tree(json)).put("formatVersion", 1L);
    }

    private static JsonNode tree(Path file) throws IOException {
        return tree(Files.readString(file));
    }

    private static JsonNode tree(String json) {
        return Json.read(json, JsonNode.class).orElseThrow();
    }
}
