package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import io.schism.results.spi.spec.TestKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParseResult;

class SpellingsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            test --nemesis kill@leader --time-limit 60           | test --faults kill@leader --time-limit 60s
            test --nemesis=pause --time-limit=1.5                | test --faults=pause --time-limit=1.5s
            test --binary sh --arg=--nemesis                     | test --binary sh --arg=--nemesis
            explore --workload list-append                       | explore --workload append
            help nightly merge                                   | nightly merge --help
            maelstrom test --bin x --nemesis kill --time-limit 5 | maelstrom test --bin x --nemesis kill --time-limit 5
            """)
    void translatesTheSpellingsOfOtherTools(String commandLine, String expected) {
        assertThat(Main.commandLine().parseArgs(commandLine.split(" ")).originalArgs())
                .containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            run                              | did you mean test?
            analyze                          | did you mean check?
            test-all                         | did you mean nightly?
            test etcd                        | did you mean --system etcd?
            explore etcd                     | did you mean --system etcd?
            nightly etcd                     | did you mean --system etcd?
            test append                      | did you mean --workload append?
            test --faults partition kill     | did you mean --faults partition,kill?
            test --faults kill pause clock   | did you mean --faults kill,pause,clock?
            test --db etcd                   | did you mean --system?
            test --docker                    | did you mean --env docker?
            test --duration=60s              | did you mean --time-limit?
            nightly --duration 1h            | did you mean --budget?
            test --test-count 3              | did you mean --repeat?
            test --faults kill missing.yaml  | cannot read missing.yaml
            test --node 3                    | did you mean --nodes
            test --node=n1                   | did you mean --nodes
            test --node                      | did you mean --nodes
            test --system raft               | raft
            test --profile high              | --profile
            test --intensity storm           | storm
            test --faults aimed              | aimed
            test --faults all,-damage        | damage
            test --faults kill@nobody        | nobody
            test --set beginning=own         | beginning
            test --plan builtin:cut-leader   | cut-leader
            test --faults partition@follower | fault partition does not support the target follower
            """)
    void suggestsCorrectSpelling(String commandLine, String hint) {
        CommandRun run = CommandRun.of(commandLine.split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err().lines()).singleElement().asString().contains(hint);
    }

    @Test
    void lastValueOfAMaelstromOptionWins() {
        String arguments = "maelstrom test --bin x --node-count 3 --nemesis kill --log-stderr"
                + " --node-count=1 --nemesis partition --log-stderr -w echo --workload g-set";
        ParseResult test =
                Main.commandLine().parseArgs(arguments.split(" ")).subcommand().subcommand();

        assertThat(Stream.of("--node-count", "--nemesis", "--log-stderr", "-w")
                        .map(name -> test.matchedOption(name).<Object>getValue()))
                .containsExactly(1, "partition", true, "g-set");
    }

    @Test
    void fitsTheHelpOfTestOnOneScreen() {
        String help = CommandRun.of("help", "test").out();

        assertThat(help)
                .containsSubsequence("Cluster:", "Workload:", "Faults:", "Output:", "--help-all")
                .doesNotContain("--ops-per-key");
        assertThat(help.lines()).hasSizeLessThanOrEqualTo(32);
    }

    @Test
    void listsEveryOptionOfTestWithHelpAll() {
        CommandRun run = CommandRun.of("test", "--help-all");

        assertThat(run.exit()).isZero();
        assertThat(Main.commandLine()
                        .getSubcommands()
                        .get("test")
                        .getCommandSpec()
                        .options())
                .as("all but the key that campaigns pass to their trials")
                .filteredOn(option -> !option.longestName().equals(TestKey.WITHOUT.option()))
                .allSatisfy(option -> assertThat(run.out())
                        .containsPattern("(?m)^  (-\\w, )?"
                                + (option.negatable()
                                        ? option.longestName().replace("--", "--\\[no-]")
                                        : option.longestName())
                                + "[= ]"));
    }

    @Test
    void checksARunByThePathOfItsReport(@TempDir Path run) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../cli/src/test/resources/recorded-run"))) {
            for (Path file : files.toList()) {
                Files.copy(file, run.resolve(file.getFileName()));
            }
        }
        Files.createFile(run.resolve("report.html"));

        CommandRun byReport = CommandRun.of("check", run.resolve("report.html").toString());

        assertThat(byReport.err()).isEmpty();
        assertThat(byReport.out()).contains(run.toString());
        assertThat(byReport.exit())
                .isIn(0, 2)
                .isEqualTo(CommandRun.of("check", run.toString()).exit());
    }
}
