package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.InputException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.TestOptions;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Parses every {@code schism} command in the documentation. {@code .ci/readme} also runs those of the README. */
class DocumentedCommandsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```[^\n]*\n(.*?)^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`([^`\n]*)`");

    /** Matches the launcher where a shell expects a program, and captures the rest of the line. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?m)(?:^ *(?:\\$ |repeat +)?|&& |\\| |run: )(?:[A-Z_]+=\\S+ )*(?:\\./|\\S*/bin/)?schism +(.*)");

    private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");
    private static final Pattern END_OF_COMMAND = Pattern.compile("(?:[#|&;<>…]|2>).*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$?[A-Z_]+");
    private static final Map<String, String> TYPED_PLACEHOLDERS = Map.of("N", "1", "NUMBER", "1", "TIME", "1s");

    /** A command. One in running text may leave out required arguments, as in "use {@code schism shrink}". */
    private record Command(List<String> arguments, boolean inText) {}

    @Test
    void everyCommandParses() throws IOException {
        List<String> problems = new ArrayList<>();
        int parsed = 0;
        for (Path page : pages()) {
            for (Command command : commands(Files.readString(page))) {
                parsed++;
                problem(command)
                        .ifPresent(problem -> problems.add(
                                ROOT.relativize(page) + ": " + String.join(" ", command.arguments) + ": " + problem));
            }
        }

        assertThat(problems).isEmpty();
        assertThat(parsed).isGreaterThan(150);
    }

    @Test
    void rejectsWhatTheCommandLineWouldReject() {
        List<Command> commands = commands("""
                Use `./schism doctor --every`, `schism tset` or `./schism test --workload registre`.
                ```console
                $ ./schism test --nodes 3 \\
                    --time-limit soon
                ./schism shrink   # lacks the run
                ./schism test --faults earthquake
                cd /srv && ./schism --plugin target test --colour
                ```
                """);

        assertThat(commands).hasSize(7).allMatch(command -> problem(command).isPresent());
    }

    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md"), ROOT.resolve("CONTRIBUTING.md")));
        for (String directory : List.of("docs", "examples")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
                files.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
            }
        }
        return pages;
    }

    private static List<Command> commands(String markdown) {
        Stream<Command> blocks = CODE_BLOCK.matcher(markdown).results().flatMap(code -> commands(code.group(1), false));
        String text = CODE_BLOCK.matcher(markdown).replaceAll("");
        Stream<Command> spans = CODE_SPAN.matcher(text).results().flatMap(code -> commands(code.group(1), true));
        return Stream.concat(blocks, spans).distinct().toList();
    }

    private static Stream<Command> commands(String code, boolean inText) {
        return COMMAND.matcher(code.replace("\\\n", " "))
                .results()
                .map(line -> new Command(words(line.group(1)), inText));
    }

    private static List<String> words(String line) {
        return WORD.matcher(line)
                .results()
                .map(word -> TYPED_PLACEHOLDERS.getOrDefault(word.group(), word.group()))
                .takeWhile(END_OF_COMMAND.asMatchPredicate().negate())
                .map(word -> word.replaceAll("['\"]", ""))
                .toList();
    }

    private static Optional<String> problem(Command command) {
        // Parsing --plugin would load the reader's own classes.
        boolean plugin =
                command.arguments.size() > 1 && command.arguments.get(0).equals("--plugin");
        List<String> arguments = command.arguments.subList(plugin ? 2 : 0, command.arguments.size());
        try {
            ParseResult parsed = Main.commandLineFor(arguments).parseArgs(arguments.toArray(String[]::new));
            if (parsed.hasSubcommand() && arguments.get(0).equals("test")) {
                var unused = TestOptions.given(parsed.subcommand().commandSpec());
            }
            if (parsed.hasSubcommand() && !plugin && arguments.stream().noneMatch(PLACEHOLDER.asMatchPredicate())) {
                checkNames(parsed.subcommand().commandSpec());
            }
            return Optional.empty();
        } catch (MissingParameterException e) {
            return command.inText ? Optional.empty() : Optional.of(e.getMessage());
        } catch (ParameterException | InputException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Checks the system, workload and faults of a run, which the parser accepts as any text. */
    private static void checkNames(CommandSpec command) {
        if (command.name().equals("test")) {
            // Reading a Compose file needs an engine, a client program would be asked for its workloads, and the file
            // of --from is on the reader's machine.
            TestSpec test = TestOptions.given(command)
                    .without(TestKey.COMPOSE, TestKey.COMPOSE_NODES, TestKey.CLIENT, TestKey.FROM);
            RunConfiguration run = new RunOptions().with(test).build();
            if (!List.of(Scenarios.ID, CrashPointSweep.ID).contains(run.faults())) {
                Plugins.installed().faults().parse(run.faults());
            }
        }
    }
}
