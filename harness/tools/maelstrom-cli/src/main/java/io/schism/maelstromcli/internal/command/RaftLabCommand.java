package io.schism.maelstromcli.internal.command;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.maelstromcli.internal.lab.CaseOutcome;
import io.schism.maelstromcli.internal.lab.LabCase;
import io.schism.maelstromcli.internal.lab.LabSearch;
import io.schism.maelstromcli.internal.lab.LabStage;
import io.schism.maelstromcli.internal.lab.RaftLab;
import io.schism.maelstromcli.internal.lab.StageGrade;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism maelstrom raft}: tests a Raft node stage by stage. */
@Command(
        name = "raft",
        abbreviateSynopsis = true,
        sortOptions = false,
        description = {
            "Test your own Raft, stage by stage: elections, replication, persistence and reads.",
            "Then search with late, reordered and duplicated messages, and shrink what fails.",
            "Start from examples/raft-skeleton.py. Arguments after -- are passed to your program."
        },
        footer = {"", "Exit codes: 0 all passed, 1 a rule was broken, 2 unknown, 64 usage error."})
final class RaftLabCommand extends Subcommand {
    private static final int SEED_BOUND = 1_000_000;
    private static final Path DEFAULT_RUNS = Path.of("runs");

    @Option(
            names = "--bin",
            required = true,
            paramLabel = "FILE",
            description = "Your program; each node is one process.")
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private Path program;

    @Option(names = "--mapping", paramLabel = "FILE", description = MaelstromCommand.MAPPING_HELP)
    private @Nullable Path mapping;

    @Option(
            names = "--case",
            split = ",",
            paramLabel = "NAME",
            description = "Run only these stages or cases (default: all).")
    private List<String> only = List.of();

    @Option(names = "--skip", split = ",", paramLabel = "NAME", description = "Leave out these stages or cases.")
    private List<String> skipped = List.of();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "Time after which a case that could not be set up is unknown (default: 90).")
    private int timeLimit = 90;

    @Option(names = "--jobs", paramLabel = "N", description = "Cases to run at once (default: 6).")
    private int jobs = 6;

    @Option(names = "--episodes", paramLabel = "N", description = "Episodes of the search (default: 6).")
    private int episodes = 6;

    @Option(names = "--seed", paramLabel = "N", description = "Random seed of the search (default: a new one).")
    private long seed = ThreadLocalRandom.current().nextLong(SEED_BOUND);

    @Option(
            names = "--shrink-time",
            paramLabel = "SECONDS",
            description = "Time for shrinking what the search finds; 0 for none (default: 60).")
    private int shrinkTime = 60;

    @Option(names = "--json", description = "Print the results as one JSON object.")
    private boolean json;

    @Option(names = "--junit", paramLabel = "FILE", description = "Also write the results as JUnit XML.")
    private @Nullable Path junit;

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = DEFAULT_RUNS;

    @Parameters(paramLabel = "ARGUMENT", description = "Arguments of your program, after --.")
    private List<String> arguments = List.of();

    @Override
    public Integer call() throws IOException {
        if (jobs < 1 || timeLimit < 1) {
            throw new UsageException("--jobs (" + jobs + ") and --time-limit (" + timeLimit + ") must be at least 1");
        }
        if (episodes < 1 || shrinkTime < 0) {
            throw new UsageException("--episodes (" + episodes + ") must be at least 1, and --shrink-time ("
                    + shrinkTime + ") at least 0; use --skip search for no search");
        }
        List<LabCase> cases = this.cases();
        RaftLab lab = new RaftLab(plugins(), setup());
        LabReport report = new LabReport(cases, run(lab, cases));
        lab.warnings().forEach(this::progress);
        if (json) {
            printDocument(Json.indented(report.toJson()));
        } else {
            print(report.conclusion());
            List<String> serve =
                    runs.equals(DEFAULT_RUNS) ? List.of("serve") : List.of("serve", "--runs", runs.toString());
            print(List.of("To view any case: " + CommandLine.schism(serve)));
        }
        if (junit != null) {
            Files.createDirectories(junit.toAbsolutePath().resolveSibling(""));
            Files.writeString(junit, Secrets.mask(report.toJunit()));
        }
        return ExitCode.of(report.verdict()).number();
    }

    private List<LabCase> cases() {
        List<LabCase> cases = Stream.of(LabCase.values())
                .filter(labCase -> only.isEmpty() || select(only).contains(labCase))
                .filter(labCase -> !select(skipped).contains(labCase))
                .toList();
        if (cases.isEmpty()) {
            throw new UsageException("--skip leaves no case to run; remove one of its names");
        }
        return cases;
    }

    private static List<LabCase> select(List<String> names) {
        return names.stream().flatMap(name -> LabCase.select(name).stream()).toList();
    }

    private RaftLab.Setup setup() {
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.root().commandLine().getParseResult().originalArgs());
        Map<String, String> settings = new LinkedHashMap<>();
        if (!arguments.isEmpty()) {
            settings.put("args", String.join("\n", arguments));
        }
        if (mapping != null) {
            settings.put("mapping", mapping.toString());
        }
        return new RaftLab.Setup(
                program.getParent() == null ? "./" + program : program.toString(),
                settings,
                Duration.ofSeconds(timeLimit),
                runs,
                command);
    }

    /** Runs the stages in order and then the search, and prints each result as soon as it is known. */
    private List<CaseOutcome> run(RaftLab lab, List<LabCase> cases) {
        ExecutorService pool = Executors.newFixedThreadPool(jobs, DaemonThread.named("schism-lab"));
        List<CaseOutcome> outcomes = new ArrayList<>();
        boolean blocked = false;
        try (Interrupts interrupts = Interrupts.handledBy(lab::stop)) {
            for (LabStage stage : LabStage.values()) {
                List<LabCase> chosen =
                        stage.cases().stream().filter(cases::contains).toList();
                if (!StageGrade.isBlocked(stage, outcomes)) {
                    outcomes.addAll(runAll(lab, chosen, pool));
                }
                StageGrade grade = StageGrade.of(stage, outcomes);
                blocked |= grade.blocks();
                if (!json && (!chosen.isEmpty() || grade.cause().isPresent())) {
                    print(LabReport.describe(grade));
                }
            }
            if (cases.contains(LabCase.SEARCH) && !blocked && !lab.stopped()) {
                boolean restarts = Collections.disjoint(select(skipped), LabStage.PERSISTENCE.cases());
                outcomes.add(new LabSearch(lab, pool, this::progress)
                        .run(new LabSearch.Options(episodes, seed, restarts, Duration.ofSeconds(shrinkTime))));
            }
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            pool.shutdown();
        }
        return outcomes;
    }

    /** Runs several cases at once, since they mostly wait. Leaves out those that the lab was stopped for. */
    private static List<CaseOutcome> runAll(RaftLab lab, List<LabCase> cases, ExecutorService pool) {
        List<CompletableFuture<Optional<CaseOutcome>>> running = cases.stream()
                .map(labCase -> CompletableFuture.supplyAsync(() -> runCase(lab, labCase), pool))
                .toList();
        try {
            return running.stream().flatMap(next -> next.join().stream()).toList();
        } catch (CompletionException e) {
            lab.stop();
            running.forEach(
                    other -> other.exceptionally(ignored -> Optional.empty()).join());
            throw e;
        }
    }

    private static Optional<CaseOutcome> runCase(RaftLab lab, LabCase labCase) {
        return lab.stopped()
                ? Optional.empty()
                : Optional.of(lab.run(labCase))
                        .filter(outcome -> !lab.stopped() || outcome.verdict() != Verdict.UNKNOWN);
    }

    private void progress(String line) {
        PrintWriter err = err();
        err.println(line);
        err.flush();
    }

    private void print(List<String> lines) {
        PrintWriter out = out();
        lines.forEach(out::println);
        out.flush();
    }
}
