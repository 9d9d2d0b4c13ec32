package io.schism.nightly.internal.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nightly.internal.report.CampaignDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
        Baseline.Entry own = new Baseline.Entry("012345e7", "a \"quote\"", "", "2027-01-31", List.of("kill"), 3, false);
        Baseline shipped = BaselineFile.load(plugins, List.of(BaselineFile.KNOWN_BUGS));
        Baseline all = shipped.plus(List.of(own, new Baseline.Entry("never-recognized", "listed", "", "", false)));

        List<String> options = BaselineFile.export(plugins, all, campaign);

        assertThat(BaselineFile.load(plugins, options.subList(1, 2)).entries())
                .hasSize(shipped.entries().size() + 1)
                .contains(own);
        assertThat(BaselineFile.export(plugins, Baseline.EMPTY, campaign)).isEmpty();
    }

    @Test
    void readsBackWhatWasAdded() {
        Baseline.Entry entry = new Baseline.Entry(
                "012345e7",
                "a \"quoted\": reason\n# on two lines",
                "https://example.com/7",
                "2027-01-31",
                List.of("power", "kill@all"),
                3,
                false);

        BaselineFile.add(file, List.of(entry), Map.of("012345e7", "set: lost on ratis 3.3, local"));

        assertThat(load().entries()).containsExactly(entry);
        assertThat(file).content(StandardCharsets.UTF_8).contains("failure: \"set: lost on ratis 3.3, local\"");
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

        BaselineFile.add(file, List.of(entry("00000001"), entry("some-bug"), entry("abcdef12")), Map.of());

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
        assertThat(load().entries()).extracting(Baseline.Entry::id).contains("012345e7");
    }

    @Test
    void leavesAFileAloneThatItCannotEditSafely() throws IOException {
        String text = "[{id: a, reason: b}, {id: c, reason: d}]\n";
        Files.writeString(file, text);

        for (String id : List.of("a", "e")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> BaselineFile.add(file, List.of(entry(id)), Map.of()))
                    .withMessageContaining("by hand");
        }
        assertThat(file).usingCharset(StandardCharsets.UTF_8).hasContent(text);
    }

    @Test
    void readsAndEditsEveryDocument() throws IOException {
        Files.writeString(file, "---\n- id: a\n  reason: old\n---\n- id: b\n  reason: old\n---\n");
        assertThat(load().entries()).extracting(Baseline.Entry::id).containsExactly("a", "b");

        BaselineFile.add(file, List.of(entry("b"), entry("c")), Map.of());

        assertThat(load().entries()).extracting(Baseline.Entry::reason).containsExactly("old", "new", "new");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            id: a                                           | 1: a baseline must be a list
            - a                                             | 1: an entry must have keys
            - id: a                                         | 1: reason is missing
            - reason: b                                     | 1: id () must be a fingerprint
            - id: a\\n  reason: b\\n  untill: 2027-01-01      | 3: 'untill' is not a known key
            - id: a\\n  reason: b\\n  until:                  | 3: until must have a single value
            - {id: a, reason: b, until: 2027-02-30}         | 1: until (2027-02-30) must be a date
            - {id: a, reason: b, issue: "javascript:x"}     | 1: issue (javascript:x) must be an http
            - {id: a, reason: b}\\n- {id: a, reason: c}      | 2: id a is listed twice
            - {id: a, reason: b}\\n---\\nid: c               | 3: a baseline must be a list
            - {id: a, reason: b, max-violations: 0}         | 1: max-violations (0) must be a whole number
            - {id: a, reason: b, faults: ","}               | 1: faults (,) must be names
            - {id: a                                        | 1: while parsing
            """)
    void reportsLineOfError(String text, String message) throws IOException {
        Files.writeString(file, text.replace("\\n", "\n"));

        assertThatIllegalArgumentException()
                .isThrownBy(this::load)
                .withMessageContaining("baseline.yaml, line " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            - {id: etcd-panci, reason: b}                | 1: id (etcd-panci) is neither a fingerprint
            - {id: 3fa9c2d, reason: b}                   | 1: id (3fa9c2d) is neither a fingerprint
            - {id: 3fa9c2d1, reason: b, faults: powr}    | 1: fault (powr) is not known
            - {id: 3fa9c2d1, reason: b, faults: kill@al} | 1: variant (al) of fault kill is not known
            """)
    void rejectsAnEntryThatCanNeverMatch(String text, String message) throws IOException {
        Files.writeString(file, text);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> BaselineFile.load(Plugins.installed(), List.of(file.toString())))
                .withMessageContaining("baseline.yaml, line " + message);
    }

    @Test
    void loadsAnEntryWhoseNamesExist() throws IOException {
        Files.writeString(file, "- {id: 3fa9c2d1, reason: b, faults: 'power,kill@all,partition:halves'}");

        assertThat(BaselineFile.load(Plugins.installed(), List.of(file.toString()))
                        .entries())
                .hasSize(1);
    }

    private static Baseline.Entry entry(String id) {
        return new Baseline.Entry(id, "new", "", "", false);
    }

    private Baseline load() {
        return new Baseline(BaselineFile.read(file).entries());
    }
}
