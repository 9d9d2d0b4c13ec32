package io.schism.maelstromcli.internal.command;

import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.maelstromcli.internal.lab.CaseOutcome;
import io.schism.maelstromcli.internal.lab.LabCase;
import io.schism.maelstromcli.internal.lab.LabSearch;
import io.schism.maelstromcli.internal.lab.RaftLab;
import io.schism.nemesis.spi.thread.DaemonThread;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.report.JunitXml;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism maelstrom raft}: tests a Raft node case by case. */
@Command(
        name = "raft",
        abbreviateSynopsis = true,
        sortOptions = false,
        description = {
            "Test your own Raft, case by case: elections, conflicting logs, figure 8, restarts and stale reads.",
            "Then search with late, reordered and duplicated messages, and shrink what fails.",
            "The node must serve the lin-kv workload. Arguments after -- are passed to your program."
        },
        footer = {"", "Exit codes: 0 all passed, 1 a case failed, 2 a case is unknown, 64 usage error."})
final class RaftLabCommand extends Subcommand {
    private static final String INDENT = " ".repeat(9);
    private static final int SEED_BOUND = 1_000_000;
    private static final String SUITE = "schism.raft";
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

    @Option(names = "--case", split = ",", paramLabel = "NAME", description = "Run only these cases (default: all).")
    private List<String> only = List.of();

    @Option(names = "--skip", split = ",", paramLabel = "NAME", description = "Leave out these cases.")
    private List<String> skipped = List.of();

    @Option(
            names = "--time-limit",
            paramLabel = "SECONDS",
            description = "Time after which a case that could not be set up is unknown (default: 90).")
    private int timeLimit = 90;

    @Option(names = "--jobs", paramLabel = "N", description = "Cases to run at once (default: 6).")
    private int jobs = 6;

    @Option(names = "--fail-fast", description = "Stop at the first case that fails.")
    private boolean failFast;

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
        List<CaseOutcome> outcomes = run(lab, cases);
        lab.warnings().forEach(this::progress);
        List<LabCase> notRun = cases.stream()
                .filter(labCase -> outcomes.stream().noneMatch(outcome -> outcome.labCase() == labCase))
                .toList();
        Verdict verdict = outcomes.stream()
                .map(CaseOutcome::verdict)
                .reduce(notRun.isEmpty() ? Verdict.VALID : Verdict.UNKNOWN, Verdict::and);
        PrintWriter out = out();
        out.println(json ? Json.indented(toJson(verdict, outcomes, notRun)) : "\n" + tally(outcomes, notRun));
        out.flush();
        if (junit != null) {
            Files.createDirectories(junit.toAbsolutePath().resolveSibling(""));
            Files.writeString(
                    junit,
                    JunitXml.of(
                            SUITE,
                            Stream.concat(
                                            outcomes.stream().map(outcome -> outcome.testCase(SUITE)),
                                            notRun.stream().map(RaftLabCommand::notRun))
                                    .toList()));
        }
        return ExitCode.of(verdict).number();
    }

    /** Returns an error, because graders count a skipped or missing test as passed. */
    private static JunitXml.Case notRun(LabCase labCase) {
        return new JunitXml.Case(
                SUITE, labCase.id(), Instant.now(), Duration.ZERO, JunitXml.CaseStatus.ERROR, "not run", "", List.of());
    }

    private List<LabCase> cases() {
        List<LabCase> left = skipped.stream().map(LabCase::named).toList();
        List<LabCase> cases = (only.isEmpty()
                        ? Stream.of(LabCase.values())
                        : only.stream().map(LabCase::named))
                .filter(labCase -> !left.contains(labCase))
                .distinct()
                .toList();
        if (cases.isEmpty()) {
            throw new UsageException("--skip leaves no case to run; remove one of its names");
        }
        return cases;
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

    /** Runs the cases, several at once since they mostly wait, and prints them in order. */
    private List<CaseOutcome> run(RaftLab lab, List<LabCase> cases) {
        ExecutorService pool = Executors.newFixedThreadPool(jobs, DaemonThread.named("schism-lab"));
        List<CompletableFuture<Optional<CaseOutcome>>> running = cases.stream()
                .filter(labCase -> labCase != LabCase.SEARCH)
                .map(labCase -> CompletableFuture.supplyAsync(() -> runCase(lab, labCase), pool))
                .toList();
        List<CaseOutcome> outcomes = new ArrayList<>();
        Consumer<CaseOutcome> report = outcome -> {
            if (!json) {
                print(outcome, outcomes);
            }
            outcomes.add(outcome);
        };
        try (Interrupts interrupts = Interrupts.handledBy(lab::stop)) {
            running.forEach(next -> next.join().ifPresent(report));
            if (cases.contains(LabCase.SEARCH)
                    && !lab.stopped()
                    && outcomes.stream().noneMatch(RaftLabCommand::blocksSearch)) {
                report.accept(search(lab, pool, outcomes));
            }
        } catch (CompletionException e) {
            lab.stop();
            running.forEach(
                    other -> other.exceptionally(ignored -> Optional.empty()).join());
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            pool.shutdown();
        }
        return outcomes;
    }

    /** Returns the outcome, or empty if the lab was stopped before the case had one. */
    private Optional<CaseOutcome> runCase(RaftLab lab, LabCase labCase) {
        if (lab.stopped()) {
            return Optional.empty();
        }
        CaseOutcome outcome = lab.run(labCase);
        if (failFast && outcome.verdict() == Verdict.INVALID) {
            lab.stop();
        }
        return lab.stopped() && outcome.verdict() == Verdict.UNKNOWN ? Optional.empty() : Optional.of(outcome);
    }

    /** Returns whether the search would only meet the same problem again. */
    private static boolean blocksSearch(CaseOutcome outcome) {
        return outcome.untranslated()
                || (outcome.verdict() == Verdict.INVALID && !outcome.labCase().needsPersistence());
    }

    private CaseOutcome search(RaftLab lab, ExecutorService pool, List<CaseOutcome> earlier) {
        boolean restarts = skipped.stream().map(LabCase::named).noneMatch(LabCase::needsPersistence)
                && earlier.stream().noneMatch(outcome -> outcome.verdict() == Verdict.INVALID);
        return new LabSearch(lab, pool, this::progress)
                .run(new LabSearch.Options(episodes, seed, restarts, Duration.ofSeconds(shrinkTime)));
    }

    private void progress(String line) {
        PrintWriter err = err();
        err.println(line);
        err.flush();
    }

    private void print(CaseOutcome outcome, List<CaseOutcome> earlier) {
        LabCase labCase = outcome.labCase();
        PrintWriter out = out();
        out.println("%-8s %-21s %s (%s)"
                .formatted(
                        outcome.status().toUpperCase(Locale.ROOT), labCase.id(), labCase.summary(), labCase.section()));
        // Advice about the mapping is the same for every case, except for the message that it quotes.
        boolean repeated = outcome.verdict() == Verdict.UNKNOWN
                && earlier.stream()
                        .anyMatch(other -> outcome.untranslated()
                                ? other.untranslated()
                                : other.reason().equals(outcome.reason()));
        if (outcome.verdict() != Verdict.VALID && !repeated) {
            outcome.details().forEach(line -> out.println(INDENT + line));
        } else if (outcome.verdict() == Verdict.VALID) {
            outcome.notes().forEach(line -> out.println(INDENT + line));
        }
        out.flush();
    }

    private String tally(List<CaseOutcome> outcomes, List<LabCase> notRun) {
        Map<Verdict, Long> counts =
                outcomes.stream().collect(Collectors.groupingBy(CaseOutcome::verdict, Collectors.counting()));
        return "%s passed, %s failed, %s unknown%s. To view any case: %s"
                .formatted(
                        counts.getOrDefault(Verdict.VALID, 0L),
                        counts.getOrDefault(Verdict.INVALID, 0L),
                        counts.getOrDefault(Verdict.UNKNOWN, 0L),
                        notRun.isEmpty()
                                ? ""
                                : ", " + (notRun.size() == 1 ? notRun.get(0).id() : notRun.size()) + " not run",
                        CommandLine.schism(
                                runs.equals(DEFAULT_RUNS)
                                        ? List.of("serve")
                                        : List.of("serve", "--runs", runs.toString())));
    }

    private static Map<String, Object> toJson(Verdict verdict, List<CaseOutcome> outcomes, List<LabCase> notRun) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("verdict", verdict.id());
        all.put("cases", outcomes.stream().map(RaftLabCommand::toJson).toList());
        all.put("notRun", notRun.stream().map(LabCase::id).toList());
        return all;
    }

    private static Map<String, Object> toJson(CaseOutcome outcome) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", outcome.labCase().id());
        fields.put("result", outcome.status());
        fields.put("section", outcome.labCase().section());
        fields.put("reason", outcome.reason());
        outcome.anomaly().ifPresent(id -> fields.put("rule", id));
        outcome.statement().ifPresent(statement -> fields.put("statement", statement));
        fields.put("notes", outcome.notes());
        fields.put("report", outcome.link());
        fields.put("millis", outcome.time().toMillis());
        return fields;
    }
}
