package io.schism.it.bench;

import io.schism.checkers.UsageException;
import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The entry point of {@code scripts/bench}: measures throughput. Runs {@code systems} if no subcommand is given. */
@Command(
        name = "scripts/bench",
        description = "Measure the throughput of systems (the default) or of the engine alone.",
        subcommands = {SystemBenchmarkCommand.class, BenchCommand.EngineCommand.class})
public final class BenchCommand extends Subcommand {
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return Main.withConventions(new CommandLine(new BenchCommand()));
    }

    @Override
    public Integer call() {
        return Objects.requireNonNull(spec.subcommands().get("systems")).execute();
    }

    /** Measures the throughput and latency of the engine with a client that does nothing. */
    @Command(
            name = "engine",
            sortOptions = false,
            description = "Measure the throughput and latency of the engine with a no-op client, including writing the "
                    + "history to disk.",
            footer = {
                "",
                "For comparison: Jepsen's tests require 10,000 operations per second at concurrency 1,024; its authors report 18,000."
            })
    static final class EngineCommand extends Subcommand {
        @Option(
                names = "--concurrency",
                split = ",",
                paramLabel = "N",
                description = "Client counts to measure (default: 1,10,100,1024).")
        private List<Integer> concurrency = List.of(1, 10, 100, 1024);

        @Option(names = "--time", paramLabel = "TIME", description = "Duration of each measurement (default: 3s).")
        private Duration time = Duration.ofSeconds(3);

        @Option(names = "--warm-up", paramLabel = "TIME", description = "Warm-up time (default: 3s).")
        private Duration warmUp = Duration.ofSeconds(3);

        @Option(
                names = "--directory",
                paramLabel = "DIR",
                description = "Directory for the histories (default: the temporary directory).")
        private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

        @Override
        public Integer call() throws IOException {
            if (!Files.isWritable(directory)) {
                throw new UsageException("--directory (" + directory + ") is not a writable directory");
            }
            if (concurrency.stream().anyMatch(number -> number <= 0)) {
                throw new UsageException("--concurrency (" + concurrency + ") must be positive numbers");
            }
            if (time.isZero() || warmUp.isZero()) {
                throw new UsageException("--time (" + time + ") and --warm-up (" + warmUp + ") must be positive");
            }
            PrintWriter out = out();
            EngineBenchmark.run(10, warmUp, directory);
            out.println("concurrency   operations   operations/s   median latency    p99 latency   history file");
            for (int number : concurrency) {
                System.gc();
                EngineBenchmark.Row row = EngineBenchmark.run(number, time, directory);
                out.println(String.format(
                        Locale.ROOT,
                        "%,11d %,12d %,14.0f %13.1f µs %11.1f µs %,11.0f MB",
                        row.concurrency(),
                        row.operations(),
                        row.perSecond(),
                        row.medianMicros(),
                        row.p99Micros(),
                        row.bytes() / 1e6));
                out.flush();
            }
            return ExitCode.VALID.number();
        }
    }
}
