package io.schism.nightly.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.nightly.internal.budget.CampaignShard;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.SampleRuns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Accepts the failures of a recorded campaign, and merges it again to get its new verdict. */
class NightlyAcceptCommandTest {
    /** A canary, and a run with a known lease bug and a lost write. */
    private static final String RUNS = SampleRuns.completed("""
            {"purpose":{"kind":"canary"},"target":"canary","started":"2026-12-17T20:00:00Z","verdict":"invalid"}
            {"purpose":{"kind":"planned","number":1},"target":"etcd 3.7.5, local","workload":"store","started":"2026-12-17T20:01:00Z",\
            "verdict":"invalid","failures":[\
            {"checker":"replay","anomaly":"lease-expired-early","bug":"etcd-leases-after-pause","count":2},\
            {"checker":"replay","anomaly":"lost-write","count":1}]}
            """);

    @TempDir
    Path directory;

    private Path baseline;

    @BeforeEach
    void recordCampaign() throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve("shard")).resolve("campaign.jsonl"), RUNS);
        new CampaignShard(1, 1, 0, "", false, "", false).write(CampaignDirectory.at(directory.resolve("shard")));
        baseline = directory.resolve("baseline.yaml");
    }

    @Test
    void campaignFailsUntilEveryViolationIsAccepted() {
        CommandRun red = merge("--baseline", "builtin:known-bugs");
        assertThat(red.exit()).as(red.err()).isOne();
        assertThat(red.out()).containsOnlyOnce("NEW  ").contains("It accepts etcd-leases-after-pause");
        String id = red.out().replaceFirst("(?s).*nightly accept (\\S+) .*", "$1");

        CommandRun accept = accept(id + " --reason reported --issue https://example.com/7 --until 2999-01-01");

        assertThat(accept.out()).as(accept.err()).contains("durability on etcd 3.7, local");
        assertThat(merge("--baseline", baseline.toString()).exit()).isOne();
        assertThat(merge("--baseline", baseline.toString(), "--baseline", "builtin:known-bugs")
                        .exit())
                .isZero();
    }

    @Test
    void boundsWhatAnEntryAccepts() {
        accept("ceeb4b8d --reason x");
        assertThat(baseline)
                .content(StandardCharsets.UTF_8)
                .as("a fingerprint expires by default")
                .contains("until: ");

        accept("etcd-leases-after-pause --reason x --max-violations 2");
        assertThat(merge("--baseline", baseline.toString()).out()).contains("2 violations in 1 run", "\nVALID");
        accept("etcd-leases-after-pause --reason x --max-violations 1");
        assertThat(merge("--baseline", baseline.toString()).out())
                .contains("only up to 1 violation per run", "INVALID");
        accept("etcd-leases-after-pause --reason x --faults power");
        assertThat(merge("--baseline", baseline.toString()).out()).contains("only in runs with power", "INVALID");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3fa9c2d1                               | --reason
            lost-write --reason x                  | (lost-write) is neither a fingerprint
            3fa9c2d1 --reason x --until 2020-01-01 | --until (2020-01-01) is in the past
            3fa9c2d1 --reason x --until soon       | --until (soon) must be a date
            3fa9c2d1 --reason x --issue 7          | --issue (7) must be an http or https URL
            """)
    void rejectsInvalidEntry(String arguments, String message) {
        CommandRun run = accept(arguments);

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).hasLineCount(1).contains(message);
        assertThat(baseline).doesNotExist();
    }

    private CommandRun accept(String arguments) {
        return nightly(
                "accept", Stream.concat(Stream.of("--baseline", baseline.toString()), Stream.of(arguments.split(" "))));
    }

    private CommandRun merge(String... options) {
        return nightly(
                "merge", Stream.concat(Stream.of(directory.resolve("shard").toString()), Stream.of(options)));
    }

    private CommandRun nightly(String subcommand, Stream<String> arguments) {
        Stream<String> start = Stream.of(
                "nightly", subcommand, "--runs", directory.resolve("runs").toString());
        return CommandRun.of(Stream.concat(start, arguments).toArray(String[]::new));
    }
}
