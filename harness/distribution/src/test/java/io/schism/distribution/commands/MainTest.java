package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.UsageException;
import io.schism.cli.CommandRun;
import io.schism.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class MainTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "chek",
                "--nonsense",
                "check",
                "check x --budget soon",
                "check x --threads many",
                "check x --null-read maybe"
            })
    void reportsUsageErrorOnOneLineAndExitsWith64(String arguments) {
        CommandRun run = CommandRun.of(arguments.isEmpty() ? new String[0] : arguments.split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines())
                .singleElement()
                .asString()
                .startsWith("schism: ")
                .contains("--help");
    }

    @ParameterizedTest
    @ValueSource(strings = {"test --version 3.7", "explore --version=3.7", "nightly -V", "--version 3.7 test"})
    void suggestsBinaryInsteadOfVersion(String arguments) {
        CommandRun run = CommandRun.of(arguments.split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains("use --binary");
    }

    @Test
    void noCommandPassesWhenHelpOrVersionReplacesItsWork() {
        for (String command : Main.commandLine().getSubcommands().keySet()) {
            assertThat(CommandRun.of(command, "--version", "3.7").exit())
                    .as(command)
                    .isEqualTo(64);
            assertThat(CommandRun.of(command, "-h", "n1,n2").exit()).as(command).isEqualTo(64);
            assertThat(CommandRun.of(command, "-h").exit()).as(command).isZero();
        }
        assertThat(CommandRun.of("test", "--nodes", "3", "--help-all").exit()).isEqualTo(64);
    }

    @Test
    void exitsWith64OnlyForUsageException() {
        assertThat(exitAfter(new UsageException("a mistake"))).isEqualTo(64);
        assertThat(exitAfter(new IllegalArgumentException("a bug"))).isEqualTo(70);
    }

    private static int exitAfter(RuntimeException failure) {
        Runnable command = () -> {
            throw failure;
        };
        return Main.withConventions(new CommandLine(CommandLine.Model.CommandSpec.wrapWithoutInspection(command)))
                .setErr(new PrintWriter(new StringWriter()))
                .execute();
    }

    @Test
    void showsVersionAndHelp() {
        assertThat(CommandRun.of("--version").out()).startsWith("schism ").contains("Java");
        assertThat(CommandRun.of("--help").out()).contains("check", "Exit codes: 0 valid");
        assertThat(CommandRun.of("check", "--help").out()).contains("--model", "--repeat");
        assertThat(CommandRun.of("--help").exit()).isZero();
    }

    @Test
    void showsSameHelpWhenSubcommandsAreNotLoaded() {
        assertThat(Main.commandLineFor(List.of()).getUsageMessage())
                .isEqualTo(Main.commandLine().getUsageMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"test", "check", "doctor", "replay", "serve", "clean"})
    void showsTheHelpOfEveryCommand(String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.add("--help");

        CommandRun run = CommandRun.of(arguments.toArray(new String[0]));

        assertThat(run.exit()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("Usage: schism " + command).doesNotContain("COMPLETION", "%%");
    }

    @Test
    void listsTheBrokenWorkloadsOnlyUnderLearn() {
        assertThat(CommandRun.of("test", "--help-all").out()).doesNotContain("bank-naive", "lock-checked");
        assertThat(CommandRun.of("learn", "--workloads").out())
                .containsOnlyOnce("bank-naive")
                .contains("lock-checked")
                .doesNotContain("register");
    }

    @Test
    void listsNamesInTheHelp() {
        String help = CommandRun.of("test", "--help-all").out().replaceAll("\\s+", " ");

        assertThat(help)
                .contains("register, store,", "service-discovery", "minority", "builtin:NAME")
                .contains(
                        "for ratis read, heartbeat,",
                        "for etcd read,",
                        "low (a fault every 10 s), medium (a fault every 5 s), high (a fault every 2 s)");
    }

    @Test
    void groupsTheCommandsOfAllModules() {
        List<String> firstWords = CommandRun.of("--help")
                .out()
                .lines()
                .filter(line -> line.matches("( {2})?\\w.*"))
                .map(line -> line.strip().split(" ")[0])
                .toList();

        assertThat(firstWords)
                .containsSequence("Start", "test", "explore", "nightly", "tune", "learn", "Investigate", "check")
                .containsAll(Main.commandLine().getSubcommands().keySet())
                .doesNotContain("Other", "bench");
    }

    @Test
    void loadsOtherCommandsOnlyIfTheArgumentsCanNeedThem() {
        assertThat(loadedFor("check x")).containsExactly("check");
        assertThat(loadedFor("--plugin nightly test --runs tune")).containsExactly("test");
        assertThat(loadedFor("--help test")).contains("nightly");
        assertThat(loadedFor("shrink test")).contains("shrink");
    }

    private static Set<String> loadedFor(String arguments) {
        return Main.commandLineFor(List.of(arguments.split(" ")))
                .getSubcommands()
                .keySet();
    }

    @Test
    void suggestsCorrectionForMisspelledArgument() {
        assertThat(CommandRun.of("nigtly").err()).contains("there is no command nigtly; did you mean nightly");
        assertThat(CommandRun.of("test", "--fault", "kill").err())
                .contains("there is no option --fault; did you mean ", "--faults");
    }

    @Test
    void saysWherePluginOptionBelongs() {
        assertThat(CommandRun.of("test", "--plugin", "x").err())
                .contains("--plugin goes before the command, as in schism --plugin PATH test");
    }

    @Test
    void rejectsAnOptionOfAnotherCommand() {
        CommandRun run = CommandRun.of("doctor", "--faults", "kill");

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err().lines()).singleElement().asString().startsWith("schism: ");
    }
}
