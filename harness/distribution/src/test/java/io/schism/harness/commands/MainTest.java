package io.schism.harness.commands;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void showsVersionAndHelp() {
        assertThat(CommandRun.of("--version").out()).startsWith("schism ").contains("Java");
        assertThat(CommandRun.of("--help").out()).contains("check", "Exit codes: 0 valid");
        assertThat(CommandRun.of("check", "--help").out()).contains("--model", "--repeat");
        assertThat(CommandRun.of("--help").exit()).isZero();
    }

    @Test
    void showsSameHelpWhenSubcommandsAreNotLoaded() {
        assertThat(Main.commandLine(name -> false).getUsageMessage())
                .isEqualTo(Main.commandLine().getUsageMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "test",
                "check",
                "doctor",
                "bugs",
                "serve",
                "clean",
                "images",
                "bench",
                "bench systems",
                "bench engine"
            })
    void showsTheHelpOfEveryCommand(String command) {
        List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
        arguments.add("--help");

        CommandRun run = CommandRun.of(arguments.toArray(new String[0]));

        assertThat(run.exit()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("Usage: schism " + command).doesNotContain("COMPLETION", "%%");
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
        assertThat(CommandRun.of("bench", "--help").out()).contains("the overhead of the harness.");
        assertThat(CommandRun.of("bench", "systems", "--help").out()).contains("95 %");
    }

    @Test
    void exitsWith70BeforeTheFirstTableWhenEtcdIsMissing() {
        CommandRun run = CommandRun.of("bench", "systems", "--system", "ratis,etcd", "--binary", "/nowhere/etcd");

        assertThat(run.exit()).isEqualTo(70);
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("/nowhere/etcd");
    }

    @Test
    void suggestsCorrectionForMisspelledArgument() {
        assertThat(CommandRun.of("nigtly").err()).contains("there is no command nigtly; did you mean nightly");
        assertThat(CommandRun.of("test", "--fault", "kill").err())
                .contains("there is no option --fault; did you mean ", "--faults");
    }

    @Test
    void rejectsInvalidBenchmarkOptions() {
        for (String[] arguments : new String[][] {
            {"bench", "systems", "--processes", "0"},
            {"bench", "systems", "--slices", "0"},
            {"bench", "systems", "--slice", "0s"},
            {"bench", "systems", "--etcdctl-load", "xxl"},
            {"bench", "systems", "--system", "nothing"},
            {"bench", "systems", "--processes", "13"},
            {"bench", "systems", "--nodes", "1", "--processes", "2,3"},
            {"doctor", "--system", "nothing"},
        }) {
            CommandRun run = CommandRun.of(arguments);

            assertThat(run.exit()).as(String.join(" ", arguments)).isEqualTo(64);
            assertThat(run.err().lines()).singleElement().asString().startsWith("schism: ");
        }
    }
}
