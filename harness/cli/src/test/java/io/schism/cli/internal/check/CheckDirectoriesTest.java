package io.schism.cli.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.DirectoryTree;
import io.schism.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckDirectoriesTest {
    private static final String VALID = """
            {"process":0,"type":"invoke","f":"write","value":1}
            {"process":0,"type":"ok","f":"write","value":1}
            {"process":1,"type":"invoke","f":"read","value":null}
            {"process":1,"type":"ok","f":"read","value":1}
            """;
    private static final String INVALID = VALID + """
            {"process":1,"type":"invoke","f":"read","value":null}
            {"process":1,"type":"ok","f":"read","value":2}
            """;

    @TempDir
    Path directory;

    private Path file(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }

    private CommandRun check(String path, String... options) {
        return CommandRun.of(
                Stream.concat(Stream.of("check", directory.resolve(path).toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    /** Returns the output without times and without the temporary directory. */
    private List<String> lines(CommandRun run) {
        return run.out()
                .replace(directory + "/", "")
                .replaceAll("  [\\d.]+ m?s  ", " ")
                .lines()
                .toList();
    }

    private List<String> verdicts(CommandRun run) {
        return lines(run).stream().filter(line -> !line.startsWith(" ")).toList();
    }

    @Test
    void checksNestedFilesAndStoresByNameAndThenTheNextPath() throws IOException {
        file("all/z.jsonl", VALID);
        file(
                "all/b/deep/x.LOG",
                "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n");
        file("all/a.json", INVALID);
        file("all/store/history.json", VALID);
        file("all/store/results.edn", "{:valid? true}");
        file("all/README.md", "Histories");
        file("all/.cache/old.jsonl", INVALID);

        CommandRun run = check("all", file("extra.jsonl", "").toString(), "--threads", "3");

        assertThat(verdicts(run))
                .containsExactly(
                        "invalid all/a.json",
                        "valid all/b/deep/x.LOG",
                        "valid all/store",
                        "valid all/z.jsonl",
                        "unknown extra.jsonl",
                        "Overall invalid: 3 valid, 1 unknown, 1 invalid; passed over 2 other paths: all/.cache, all/README.md");
        assertThat(run.exit()).isOne();
    }

    @Test
    void printsTheSameWithAnyNumberOfThreads() throws IOException {
        for (int i = 0; i < 30; i++) {
            file(i + ".jsonl", List.of(VALID, INVALID, "").get(i % 3));
        }

        List<String> sequential = lines(check("", "--threads", "1"));

        assertThat(sequential).endsWith("Overall invalid: 10 valid, 10 unknown, 10 invalid");
        assertThat(lines(check("", "--threads", "4", "--budget", "1m"))).isEqualTo(sequential);
    }

    @Test
    void isNotValidWhenAHistoryCannotBeRead() throws IOException {
        file("a.jsonl", "{\"process\":}");
        file("b/run.json", "{}");
        Files.createSymbolicLink(directory.resolve("c.edn"), Path.of("gone"));
        file("d.jsonl", VALID);

        CommandRun text = check("");
        CommandRun json = check("", "--json");

        assertThat(verdicts(text)).containsExactly("valid d.jsonl", "Overall unknown: 1 valid, 3 unreadable");
        assertThat(text.err()).contains("a.jsonl:1", "b contains no history", "c.edn is not a readable file");
        assertThat(text.exit()).isEqualTo(64);
        assertThat(json.out().lines()).hasSize(4).allMatch(line -> line.startsWith("{\"path\":"));
        assertThat(json.err()).isEqualToIgnoringNewLines("Overall unknown: 1 valid, 3 unreadable");
        assertThat(json.exit()).isEqualTo(64);
    }

    @Test
    void continuesWhenAnOptionDoesNotFitOneHistory() throws IOException {
        file("a.raft.jsonl", "");
        file("b.jsonl", INVALID);

        CommandRun run = check("", "--model", "register");

        assertThat(verdicts(run)).containsExactly("invalid b.jsonl", "Overall invalid: 1 invalid, 1 unreadable");
        assertThat(run.exit()).isOne();
    }

    @Test
    void rejectsDirectoryWithoutHistoryBeforeCheckingAnything() throws IOException {
        file("empty/sub/README.md", "");

        CommandRun run = check(file("a.jsonl", VALID).toString(), directory + "/empty");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("empty contains no history").hasLineCount(1);
    }

    @Test
    void followsLinksToEachTargetOnceAndNeverUpwards() throws IOException {
        file("all/real/a.jsonl", VALID);
        file("elsewhere/b.jsonl", VALID);
        file("outside.jsonl", INVALID);
        Files.createSymbolicLink(directory.resolve("all/latest"), Path.of("real"));
        Files.createSymbolicLink(directory.resolve("all/alias.jsonl"), Path.of("real/a.jsonl"));
        Files.createSymbolicLink(directory.resolve("all/real/loop"), Path.of(".."));
        Files.createSymbolicLink(directory.resolve("all/more"), Path.of("../elsewhere"));
        Files.createSymbolicLink(directory.resolve("all/self"), Path.of("self"));
        Files.createSymbolicLink(directory.resolve("all/up"), Path.of(".."));

        assertThat(verdicts(check("all")))
                .containsExactly(
                        "valid all/more/b.jsonl",
                        "valid all/real/a.jsonl",
                        "Overall unknown: 2 valid, 1 unreadable; passed over 1 other path: all/up");
    }

    @Test
    void checksTheRunsOfACampaignButNotItsRecords() throws IOException {
        file("campaign.jsonl", "{}");
        file("plan.json", "{}");
        DirectoryTree.copy(Path.of("src/test/resources/recorded-run"), directory.resolve("runs/1"));
        Files.createSymbolicLink(directory.resolve("runs/latest"), Path.of("1"));
        List<String> alone = lines(check("runs/1"));

        List<String> all = lines(check(""));

        assertThat(all.subList(0, all.size() - 1)).isEqualTo(alone);
        assertThat(all.getLast()).endsWith("passed over 2 other paths: campaign.jsonl, plan.json");
    }

    @Test
    void namesWhatItPassesOverBesideAFileNamedHistory() throws IOException {
        file("one/history.json", VALID);
        file("one/other.jsonl", INVALID);

        assertThat(verdicts(check("one")))
                .containsExactly("valid one", "Overall valid: 1 valid; passed over 1 other path: one/other.jsonl");
    }

    @Test
    void namesARunInsideAnotherButNotTheKeysOfAJepsenStore() throws IOException {
        file("one/history.json", VALID);
        file("one/results.edn", "{}");
        file("one/independent/0/history.edn", "");
        file("one/independent/0/results.edn", "{}");
        file("one/old/two/history.json", INVALID);
        file("one/old/two/jepsen.log", "");

        assertThat(verdicts(check("one")))
                .containsExactly("valid one", "Overall valid: 1 valid; passed over 1 other path: one/old/two");
    }

    @Test
    void refusesTheSegmentsOfOneHistory() throws IOException {
        file("history/000000000000-000000000003.jsonl", VALID);
        file("history/000000000004.jsonl", VALID);

        CommandRun run = check("history");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("segments of one history");
    }

    @Test
    void writesTheReportOfTheOnlyHistory() throws IOException {
        file("all/a.jsonl", INVALID);
        Path page = directory.resolve("out.html");

        assertThat(check("all", "--report", page.toString()).exit()).isOne();
        assertThat(page).content().contains("a.jsonl", "returned 2");
    }
}
