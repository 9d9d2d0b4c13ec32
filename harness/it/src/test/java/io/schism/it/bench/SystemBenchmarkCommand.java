package io.schism.it.bench;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures system throughput and harness overhead. */
@Command(
        name = "systems",
        sortOptions = false,
        description = {
            "Measure the throughput of systems and the overhead of the harness.",
            "Runs the register workload without faults or rate limit in three modes: through the harness,"
                    + " in a bare loop through the same proxies, and in a bare loop without proxies."
        },
        footer = {
            "",
            "Each client has its own connection. The three modes alternate in short time slices. A share "
                    + "is the throughput of the harness divided by that of the other mode in the adjacent slice, "
                    + "shown as the median with its 95 %% confidence interval. More slices narrow the interval. CPU"
                    + " is this program's CPU time per operation, excluding the nodes. For etcd, the report also "
                    + "shows the throughput of etcdctl check perf (1 KiB puts for one minute) and of the same puts "
                    + "from a bare loop."
        })
final class SystemBenchmarkCommand extends Subcommand {
    @Option(
            names = "--system",
            split = ",",
            paramLabel = "NAME",
            description = "Systems to measure (default: ratis,etcd).")
    private List<String> systems = Plugins.installed().systems().stream()
            .filter(system -> !Binaries.of(system).needsProgram())
            .map(DatabaseProvider::name)
            .toList();

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "System setting; see test --help-all.")
    private Map<String, String> settings = Map.of();

    @Option(
            names = "--binary",
            paramLabel = "PATH",
            description = "etcd binary: a path, a name on the PATH, or a version such as 3.5 (default: etcd).")
    private @Nullable String program;

    @Option(names = "--nodes", paramLabel = "N", description = "Cluster size (default: 5).")
    private int nodes = 5;

    @Option(
            names = "--processes",
            split = ",",
            paramLabel = "N",
            description = "Client counts to measure (default: 1,10,100,1000).")
    private List<Integer> processes = List.of(1, 10, 100, 1000);

    @Option(names = "--slices", paramLabel = "N", description = "Number of time slices per mode (default: 15).")
    private int slices = 15;

    @Option(names = "--slice", paramLabel = "TIME", description = "Duration of a time slice (default: 500ms).")
    private Duration slice = Duration.ofMillis(500);

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            description = "Warm-up time per mode, including connection setup (default: 2s).")
    private Duration warmUp = Duration.ofSeconds(2);

    @Option(
            names = "--etcdctl-load",
            paramLabel = "s|m|l|xl|none",
            description = "Load of etcdctl check perf: 50, 200, 500 or 1,000 clients, or none to skip it (default: l).")
    private String load = "l";

    @Override
    public Integer call() throws IOException {
        validateOptions();
        PrintWriter out = out();
        List<Database> tested = systems.stream().map(this::system).toList(); // fail early if a binary is missing
        for (Database system : tested) {
            String name = system.name();
            Path directory = ScratchFiles.directory("bench");
            try (SystemBenchmark benchmark = SystemBenchmark.start(system, nodes, directory)) {
                out.println(Formats.count(nodes, "node") + " of " + name + " "
                        + system.description().getOrDefault("version", "") + ", " + Formats.count(slices, "slice")
                        + " of "
                        + slice.toMillis() + " ms each");
                table(out, benchmark);
                if (name.equals("etcd") && !load.equals("none")) {
                    etcdctl(out, benchmark, directory);
                }
                out.println();
            } finally {
                ScratchFiles.remove(directory);
            }
        }
        return ExitCode.VALID.number();
    }

    private Database system(String name) {
        try {
            Optional<String> binary = Optional.ofNullable(program).filter(path -> name.equals("etcd"));
            return plugins().system(name).create(SystemOptions.local(settings, binary));
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private void table(PrintWriter out, SystemBenchmark benchmark) throws IOException {
        out.println("connections |  harness/s       p50       p99     CPU |     bare/s       p50       p99     CPU |"
                + " straight/s       p50       p99     CPU | share of bare        | share of straight");
        for (int number : processes) {
            SystemBenchmark.Row row = benchmark.measure(number, slices, slice, warmUp);
            out.println(String.format(Locale.ROOT, "%,11d", number)
                    + formatMetrics(row.harness())
                    + formatMetrics(row.bare())
                    + formatMetrics(row.straight())
                    + share(row.ofBare())
                    + share(row.ofStraight()));
            out.flush();
        }
    }

    private static String formatMetrics(SystemBenchmark.Sample sample) {
        return String.format(
                Locale.ROOT,
                " | %,10.0f %6.2f ms %6.1f ms %4.0f µs%s",
                sample.perSecond(),
                sample.p50Micros() / 1e3,
                sample.p99Micros() / 1e3,
                sample.processorMicros(),
                sample.errors() == 0 ? "" : " (" + Formats.count(sample.errors(), "error") + ")");
    }

    private static String share(RelativeSpeed share) {
        return String.format(
                Locale.ROOT,
                " | %3.0f %% (%3.0f to %3.0f %%)",
                100 * share.median(),
                100 * share.lower(),
                100 * share.upper());
    }

    private void etcdctl(PrintWriter out, SystemBenchmark benchmark, Path directory) throws IOException {
        int clients = Etcdctl.clients(load);
        SystemBenchmark.Sample ours = benchmark.puts(clients, warmUp, slice.multipliedBy(slices));
        OptionalLong theirs = Etcdctl.putsPerSecond(benchmark.addresses(), load, directory.resolve("etcdctl.txt"));
        out.println(
                theirs.isEmpty()
                        ? "etcdctl check perf did not run; install etcdctl (Debian: apt-get install etcd-client)"
                        : String.format(
                                Locale.ROOT,
                                "etcdctl check perf --load %s: %,d puts/s of 1 KiB from %,d clients; bare loop: %,.0f/s",
                                load,
                                theirs.getAsLong(),
                                clients,
                                ours.perSecond()));
    }

    private void validateOptions() {
        if (processes.stream().anyMatch(number -> number <= 0)) {
            throw new UsageException("--processes (" + processes + ") must be positive numbers");
        }
        for (int number : processes) {
            if (number > 2 * nodes && number % 2 != 0) {
                throw new UsageException("--processes (" + number
                        + ") must be even when it is more than twice --nodes (" + nodes
                        + "), because processes share keys in pairs; use " + (number - 1) + " or " + (number + 1));
            }
        }
        if (nodes <= 0 || slices <= 0) {
            throw new UsageException("--nodes (" + nodes + ") and --slices (" + slices + ") must be positive");
        }
        if (slice.isZero() || warmUp.isZero()) {
            throw new UsageException("--slice (" + slice + ") and --warm-up (" + warmUp + ") must be positive");
        }
        if (!List.of("s", "m", "l", "xl", "none").contains(load)) {
            throw new UsageException("--etcdctl-load (" + load + ") must be s, m, l, xl or none");
        }
    }
}
