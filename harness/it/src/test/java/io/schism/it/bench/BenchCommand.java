package io.schism.it.bench;

import io.schism.base.spi.file.TemporaryDirectory;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.it.bench.Contender.Role;
import io.schism.it.bench.Row.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The entry point of {@code scripts/bench}. */
@Command(
        name = "scripts/bench",
        sortOptions = false,
        description = {
            "Time whole commands at their usual size and at ten times that, and print ratios, worst first.",
            "Run it on an idle machine. It needs GNU time; a row that needs etcd, Docker or Go is skipped without it."
        },
        footer = {
            "",
            "A ratio is the worst of its row, or the range against another program. It is bold if it misses its",
            "target, and the other build's measurements are in parentheses.",
            "Exits with 1 after a wrong verdict or an error."
        })
public final class BenchCommand extends Subcommand {
    /** The limit of a command that prepares a program, which may have to be built. */
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(10);

    private final Path home;

    @Parameters(paramLabel = "TEXT", description = "Run only the rows whose name contains one of these texts.")
    private List<String> filters = List.of();

    @Option(names = "--against", paramLabel = "LAUNCHER", description = "Also time this build, in turn.")
    private @Nullable Path against;

    @Option(names = "--seed", paramLabel = "N", description = "Seed of the inputs (default: 1).")
    private long seed = 1;

    @Option(names = "--repeat", paramLabel = "N", description = "Report the median of N runs (default: 1).")
    private int repeat = 1;

    @Option(
            names = "--limit",
            paramLabel = "TIME",
            description = "Stop a command after this time (default: 5s for check, 30s to 90s for the others).")
    private @Nullable Duration limit;

    @Option(names = "--keep", description = "Keep the inputs, for example to profile a command.")
    private boolean keep;

    private BenchCommand(Path home) {
        this.home = home;
    }

    public static void main(String[] arguments) {
        System.exit(commandLine(Path.of(System.getProperty("schism.clone", "")).toAbsolutePath())
                .execute(arguments));
    }

    static CommandLine commandLine(Path home) {
        return Main.withConventions(new CommandLine(new BenchCommand(home)));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (repeat < 1) {
            throw new UsageException("--repeat (" + repeat + ") must be positive");
        }
        if (against != null && !(Files.isRegularFile(against) && Files.isExecutable(against))) {
            throw new UsageException("--against (" + against + ") is not a program; name the schism of another build");
        }
        TemporaryDirectory work = TemporaryDirectory.create(Path.of(System.getProperty("java.io.tmpdir")), "bench");
        try {
            return run(selectRows(work.content()), work.content());
        } finally {
            if (keep) {
                err().println("the inputs are in " + work.content());
            } else {
                work.delete();
            }
        }
    }

    private List<Row> selectRows(Path work) {
        List<Row> all = Stream.concat(
                        new CheckRows(work, seed).all().stream(), new CommandRows(home, work, seed).all().stream())
                .toList();
        for (String filter : filters) {
            if (all.stream().noneMatch(row -> row.name().contains(filter))) {
                throw new UsageException("no row's name contains '" + filter + "'; the rows are: "
                        + String.join("; ", all.stream().map(Row::name).toList()));
            }
        }
        return all.stream()
                .filter(row -> filters.isEmpty() || filters.stream().anyMatch(row.name()::contains))
                .toList();
    }

    private int run(List<Row> rows, Path work) throws IOException, InterruptedException {
        if (!Files.isExecutable(Path.of(Stopwatch.TIME))) {
            throw new UsageException(Stopwatch.TIME + " is missing; install GNU time");
        }
        List<String> skipped = new ArrayList<>();
        List<Contender> contenders = new ArrayList<>(List.of(schism(Role.THIS, home.resolve("schism"), work)));
        if (against != null) {
            contenders.add(schism(Role.OTHER, against.toAbsolutePath(), work));
        }
        if (rows.stream().anyMatch(row -> row.has(Trait.PEER))) {
            if (SearchPath.find("go").isPresent()) {
                contenders.add(porcupine(work));
            } else {
                skipped.add("Porcupine, which needs Go");
            }
        }
        List<RowResult> results = new ArrayList<>();
        printDocument(Tables.COMMANDS_HEADER);
        for (Row row : rows) {
            Optional<String> missing = row.missing().get();
            if (missing.isPresent()) {
                skipped.add(row.name() + ", which needs " + missing.get());
                continue;
            }
            Stopwatch stopwatch = new Stopwatch(work, Objects.requireNonNullElse(limit, row.limit()), err());
            RowResult result = RowResult.measure(row, contenders, stopwatch, repeat);
            results.add(result);
            Tables.commands(result).forEach(out()::println);
            out().flush();
            err().flush();
        }
        out().println();
        Tables.ratios(results).forEach(out()::println);
        skipped.forEach(row -> out().printf("%nSkipped: %s.%n", row));
        out().flush();
        return (results.stream().anyMatch(RowResult::failed) ? ExitCode.INVALID : ExitCode.VALID).number();
    }

    /** Starts a launcher twice for each kind of command, because its second start creates a class-data archive. */
    private static Contender schism(Role role, Path launcher, Path work) throws IOException {
        Contender build = new Contender(role, launcher, Files.createDirectory(work.resolve(role.name())));
        for (String command : List.of("check", "check", "test", "test")) {
            prepare(build.command(command, "--help"));
        }
        return build;
    }

    private Contender porcupine(Path work) throws IOException {
        Path program = work.resolve("porcupine");
        prepare(new ProcessBuilder("go", "build", "-buildvcs=false", "-o", program.toString())
                .directory(home.resolve("harness/it/src/test/go/porcupine").toFile()));
        return new Contender(Role.PEER, program, work);
    }

    private static void prepare(ProcessBuilder command) throws IOException {
        Subprocess.Result result = Subprocess.run(BUILD_LIMIT, command.redirectErrorStream(true));
        if (result.exitCode() != 0) {
            throw new IOException(String.join(" ", command.command()) + " failed: " + result.output());
        }
    }
}
