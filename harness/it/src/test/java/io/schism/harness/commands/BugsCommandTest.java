package io.schism.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.harness.Await;
import io.schism.harness.Requires;
import io.schism.harness.bugs.KnownBug;
import io.schism.harness.bugs.KnownBugs;
import io.schism.harness.commands.console.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class BugsCommandTest {
    @Test
    void listsOneBugPerLine() {
        CommandRun run = CommandRun.of("bugs", "--list");

        assertThat(run.exit()).isZero();
        List<String> lines = run.out().lines().toList();
        assertThat(lines).hasSize(1 + KnownBugs.all().size());
        for (int row = 0; row < KnownBugs.all().size(); row++) {
            KnownBug bug = KnownBugs.all().get(row);
            assertThat(lines.get(row + 1))
                    .startsWith(bug.name() + " ")
                    .contains(
                            bug.software(),
                            bug.workload(),
                            bug.fault(),
                            bug.expected().label(),
                            bug.measured().describe(),
                            bug.measured().bounds());
        }
    }

    @Test
    void showsDetailsOfNamedBug() {
        CommandRun run = CommandRun.of("bugs", "jetcd-wr", "--list");

        KnownBug bug = KnownBugs.named("jetcd-wr");
        assertThat(run.exit()).isZero();
        assertThat(run.out())
                .contains(bug.guarantee(), bug.explanation())
                .contains("./schism test " + String.join(" ", bug.reproduction()))
                .contains("./schism test " + String.join(" ", bug.control()));
    }

    @Test
    void showsEachNamedBug() {
        CommandRun run = CommandRun.of("bugs", "naive-bank", "jetcd-wr", "--list");

        assertThat(run.exit()).isZero();
        assertThat(run.out().lines().filter(line -> !line.isBlank() && !line.startsWith(" ")))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("naive-bank: "),
                        second -> assertThat(second).startsWith("jetcd-wr: "));
    }

    @Test
    void rejectsUnknownName() {
        CommandRun run = CommandRun.of("bugs", "heisenbug");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("heisenbug").contains("ratis-default-reads");
    }

    @Test
    void rejectsFewerThanOneRun() {
        assertThat(CommandRun.of("bugs", "naive-bank", "--repeat", "0").exit()).isEqualTo(64);
        assertThat(CommandRun.of("bugs", "naive-bank", "--attempts", "-1").exit())
                .isEqualTo(64);
    }

    @Test
    void skipsBugThatRequiresAnotherEtcdVersion() {
        KnownBug bug = KnownBugs.named("etcd-stale-linearizable-reads");

        assertThat(BugsCommand.refusal(bug, "3.4.23")).isEmpty();
        assertThat(BugsCommand.refusal(bug, "3.5.16")).isEmpty();
        assertThat(BugsCommand.refusal(bug, "3.5.30"))
                .hasValueSatisfying(line -> assertThat(line)
                        .contains(bug.name(), "3.4.23 or 3.5.16", "but found 3.5.30", ".ci/fetch-etcd")
                        .hasLineCount(1));
    }

    @Test
    @Timeout(600)
    void discardsCurrentRunWhenStopped(@TempDir Path directory) throws Exception {
        Requires.etcd();
        Path runs = directory.resolve("runs");
        Path log = directory.resolve("bugs.log");
        Process bugs = ForkedJvm.start(log, "bugs", "naive-bank", "--repeat", "50", "--runs", runs.toString());
        Await.until(
                "a run has started",
                Duration.ofMinutes(3),
                () -> countHistories(runs) > 0 ? Optional.of(true) : Optional.empty());

        bugs.destroy();

        assertThat(bugs.waitFor(180, TimeUnit.SECONDS)).isTrue();
        assertThat(bugs.exitValue()).isEqualTo(ExitCode.UNKNOWN.number());
        assertThat(log).content().contains("stopped; the current run is not counted");
        assertThat(countHistories(runs)).isEqualTo(1);
    }

    private static long countHistories(Path runs) {
        Path bank = runs.resolve("bank-naive");
        if (!Files.isDirectory(bank)) {
            return 0;
        }
        try (Stream<Path> directories = Files.list(bank)) {
            return directories
                    .filter(run -> !Files.isSymbolicLink(run) && Files.exists(run.resolve("history.jsonl")))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reproduces the known bug with the shortest run, end to end. */
    @Test
    @Timeout(300)
    void reproducesNaiveBankAndPassesControlRun(@TempDir Path runs) {
        Requires.etcd();

        CommandRun run = CommandRun.of("bugs", "naive-bank", "--runs", runs.toString());

        assertThat(run.exit()).as(run.out() + run.err()).isZero();
        assertThat(run.out())
                .contains("reproduction run, seed 1, ")
                .containsPattern("s: invalid; .*total")
                .contains("s: valid; ")
                .contains("as expected: 1 of 1 runs")
                .contains("1 of 1 as expected");
    }

    @Test
    void explainsHowToBuildRequiredExample() {
        CommandRun run = CommandRun.of("bugs", "jraft-lease-reads");

        assertThat(run.exit()).isEqualTo(ExitCode.HARNESS.number());
        assertThat(run.err()).contains("docs/examples/sofajraft/README.md", "--plugin docs/examples/sofajraft/target");
    }
}
