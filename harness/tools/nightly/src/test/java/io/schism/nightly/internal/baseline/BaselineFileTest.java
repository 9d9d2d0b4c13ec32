package io.schism.nightly.internal.baseline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaselineFileTest {
    private Path file;

    @BeforeEach
    void choosePath(@TempDir Path directory) {
        file = directory.resolve("baseline.yaml");
    }

    @Test
    void exportsWhatARunCanReadBack(@TempDir Path runs) {
        Plugins plugins = Plugins.installed();
        CampaignDirectory campaign = CampaignDirectory.named(runs, "a");
        KnownBug own = KnownBug.parse(
                        "- {id: own, reason: 'a \"quote\"', system: etcd, versions: [3.10], match: [{anomaly: '*', after: {fault: kill, within: 1s}}]}")
                .get(0);
        Baseline shipped = BaselineFile.load(plugins, List.of(Baseline.KNOWN_BUGS));
        Baseline all = shipped.plus(List.of(own));

        List<String> options = BaselineFile.export(all, campaign);

        assertThat(BaselineFile.load(plugins, options.subList(1, 2)).entries())
                .hasSize(shipped.entries().size() + 1)
                .contains(own);
        assertThat(BaselineFile.export(Baseline.EMPTY, campaign)).isEmpty();
    }

    @Test
    void readsBackWhatWasAdded() {
        KnownBug entry = KnownBug.of(
                        "012345e7", "a \"quoted\": reason\n# on two lines \0\u0085\u009b\u2028\ud800\uffff.")
                .with("faults", List.of("power", "kill@all"));

        BaselineFile.add(file, List.of(entry));

        assertThat(load().entries()).containsExactly(entry);
    }

    @Test
    void replacesAnEntryAndKeepsEverythingElse() throws IOException {
        Files.writeString(file, """
                # ours
                - id: 00000001
                  until: 2026-01-01
                  reason: >
                    a long
                    story
                # keep this
                - {id: 012345e7, reason: flow}
                - id: some-bug
                  reason: plain
                # the end
                """);

        BaselineFile.add(file, List.of(entry("00000001"), entry("some-bug"), entry("abcdef12")));

        assertThat(file).usingCharset(StandardCharsets.UTF_8).hasContent("""
                # ours
                - id: "00000001"
                  reason: "new"
                # keep this
                - {id: 012345e7, reason: flow}
                - id: "some-bug"
                  reason: "new"
                # the end
                - id: "abcdef12"
                  reason: "new"
                """);
        assertThat(load().entries()).extracting(KnownBug::id).contains("012345e7");
    }

    @Test
    void leavesAFileAloneThatItCannotEditSafely() throws IOException {
        String text = "[{id: a, reason: b}, {id: c, reason: d}]\n";
        Files.writeString(file, text);

        for (String id : List.of("a", "e")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> BaselineFile.add(file, List.of(entry(id))))
                    .withMessageContaining("by hand");
        }
        assertThat(file).usingCharset(StandardCharsets.UTF_8).hasContent(text);
    }

    @Test
    void readsAndEditsEveryDocument() throws IOException {
        Files.writeString(file, "---\n- id: a\n  reason: old\n---\n- id: b\n  reason: old\n---\n");
        assertThat(load().entries()).extracting(KnownBug::id).containsExactly("a", "b");

        BaselineFile.add(file, List.of(entry("b"), entry("c")));

        assertThat(load().entries()).extracting(KnownBug::reason).containsExactly("old", "new", "new");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id: a                                         | 1: the file must be a list
            - id: a                                       | 1: an entry of the file has no reason
            - id: a\\n  reason: b\\n  untill: 2027-01-01    | 3: untill is not a known key
            - {id: a, reason: b, until: 2027-02-30}       | 1: until (2027-02-30) must be a date
            - {id: a, reason: b, issue: "javascript:x"}   | 1: issue (javascript:x) must be an http
            - {id: a, reason: b}\\n- {id: a, reason: c}    | 2: id (a) is listed twice
            - {id: a, reason: b, max-violations: 0}       | 1: max-violations (0) must be a whole number
            - {id: a, reason: b, fixed: [3.5]}            | 1: fixed must list releases
            - {id: a, reason: b, match: [{cause: c}]}     | 1: an entry of match has no anomaly
            - {id: a, reason: b, reproducer: {nods: 3}}   | 1: nods is not a known key
            - {id: a, reason: b, match: [{anomaly: c, after: {fault: kill}}]} | 1: after has no within
            - {id: a                                      | 1: invalid YAML
            """)
    void reportsLineOfError(String text, String message) throws IOException {
        Files.writeString(file, text.replace("\\n", "\n"));

        assertThatIllegalArgumentException()
                .isThrownBy(this::load)
                .withMessageContaining("baseline.yaml, line " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            - {id: etcd-panci, reason: b}                | id (etcd-panci) is neither a fingerprint
            - {id: 3fa9c2d, reason: b}                   | id (3fa9c2d) is neither a fingerprint
            - {id: 3fa9c2d1, reason: b, faults: powr}    | fault (powr) is not known
            - {id: 3fa9c2d1, reason: b, faults: kill@al} | variant (al) of fault kill is not known
            - {id: 3fa9c2d1, reason: b, versions: [3.5]} | versions applies only together with match
            - {id: 3fa9c2d1, reason: b, reproducer: a.yaml} | a.yaml (No such file
            - {id: a, reason: b, match: [{anomaly: c}]}  | and a system
            - {id: a, reason: b, system: etcd, match: [{anomaly: c, cause: d}]}   | cause (d) is not known
            - {id: a, reason: b, system: etcd, match: [{anomaly: c, matcher: d}]} | matcher (d) is not known
            """)
    void rejectsAnEntryThatCanNeverMatch(String text, String message) throws IOException {
        Files.writeString(file, text);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> BaselineFile.load(Plugins.installed(), List.of(file.toString())))
                .withMessageContainingAll("baseline.yaml, entry ", message);
    }

    @Test
    void loadsAnEntryWhoseNamesExist() throws IOException {
        Files.writeString(file, "- {id: 3fa9c2d1, reason: b, faults: 'power,kill@all,partition:halves'}");

        assertThat(BaselineFile.load(Plugins.installed(), List.of(file.toString()))
                        .entries())
                .hasSize(1);
    }

    @Test
    void includesTheReproducerForAnotherMachine() throws IOException {
        Path test = Files.writeString(
                file.resolveSibling("test.yaml"),
                "plan: [{at: 1s, fault: kill@one, hold: 2s}]\nexpect: {failed: 1, runs: 2}\n");
        Files.writeString(file, "- {id: 3fa9c2d1, reason: b, reproducer: test.yaml}");

        assertThat(KnownBug.parse(BaselineFile.selfContained(file)).get(0).reproducer())
                .contains(TestFile.read(test));
    }

    private static KnownBug entry(String id) {
        return KnownBug.of(id, "new");
    }

    private Baseline load() {
        return new Baseline(BaselineFile.read(file));
    }
}
