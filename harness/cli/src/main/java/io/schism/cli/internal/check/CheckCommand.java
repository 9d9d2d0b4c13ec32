package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.HistoryStream.NotStreamableException;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.model.NullRead;
import io.schism.checkers.spi.check.BudgetMeter.BudgetExceededException;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism check}: checks histories recorded by Schism or by other tools. */
@Command(
        name = "check",
        sortOptions = false,
        abbreviateSynopsis = true,
        description = {
            "Check histories recorded by Schism, Jepsen, Elle, Porcupine, PolySI or a system's own tests.",
            "PATH is a run directory or its report.html, a Jepsen store directory, or a history file "
                    + "(.jsonl, .edn, .json, history.txt, jepsen.log; optionally .gz)."
        },
        footer = {
            "",
            "An option that the chosen checker does not use is an error.",
            "Output: one line per history with verdict, checking time and path; assumptions and violations follow.",
            "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error or a malformed file, 70 harness error.",
            "With several files, the worst result determines the exit code; invalid is the worst."
        })
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 50)
public final class CheckCommand extends Subcommand {
    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description = "History files or directories; - for standard input.")
    private List<Path> paths = List.of();

    @Option(
            names = "--model",
            paramLabel = "M",
            description = "Model or checker: register, cas-register, kv, counter, set-full, total-queue, bank, mutex, "
                    + "list-append, rw-register, … (default: inferred from the operations).")
    private @Nullable String model;

    @Option(
            names = "--workload",
            paramLabel = "W",
            description = "Use the checkers of this workload; not needed for a run directory.")
    private @Nullable String workload;

    @Option(
            names = "--initial",
            paramLabel = "JSON",
            description = "Initial value, as JSON; for bank, the balances or their total.")
    private @Nullable String initial;

    @Option(
            names = "--null-read",
            paramLabel = "any|unset",
            description = "Meaning of a read that returns null: any value (as in Knossos), or unset (default).")
    private NullRead nullRead = NullRead.UNSET;

    @Option(
            names = "--consistency",
            split = ",",
            paramLabel = "MODEL",
            description = "Consistency models to check (default: strict-serializable); none checks only --anomalies."
                    + " For register and cas-register: linearizable (default) or sequential.")
    private List<String> consistency = List.of();

    @Option(
            names = "--anomalies",
            split = ",",
            paramLabel = "NAME",
            description = "Additional anomalies to check for, such as G1a,G2.")
    private List<String> anomalies = List.of();

    @Option(names = "--linearizable-keys", description = "Infer version orders assuming that each key is linearizable.")
    private boolean linearizableKeys;

    @Option(
            names = "--sequential-keys",
            description = "Infer version orders assuming that each key is sequentially consistent.")
    private boolean sequentialKeys;

    @Option(
            names = "--wfr-keys",
            description = "Infer version orders assuming that writes follow reads within a transaction.")
    private boolean wfrKeys;

    @Option(names = "--negative-balances", description = "Allow negative balances in the bank model.")
    private boolean negativeBalances;

    @Option(names = "--independent", description = "Values are [key value], as with jepsen.independent.")
    private boolean independent;

    @Option(
            names = "--rename",
            split = ",",
            paramLabel = "OLD=NEW",
            description = "Rename operations for the checker: publish=enqueue,fetch=dequeue.")
    private Map<String, String> renames = new LinkedHashMap<>();

    @Option(
            names = "--ignore",
            split = ",",
            paramLabel = "NAME",
            description = "Fields or operations of another tool's history that cannot affect the verdict. "
                    + "Otherwise, one that is not modeled makes it unknown.")
    private List<String> ignored = List.of();

    @Option(
            names = "--order",
            paramLabel = "auto|lines|time",
            description = "Operation order; auto (default) uses line order unless the timestamps disagree with it.")
    private HistoryOptions.Order order = HistoryOptions.Order.AUTO;

    @Option(
            names = "--budget",
            paramLabel = "TIME",
            description = "Time limit to read, check and explain each PATH, such as 500ms or 5m"
                    + " (default: 60s to check, plus a run's --time-limit).")
    private Duration budget = Duration.ofSeconds(60);

    @Option(names = "--threads", paramLabel = "N", description = "Threads per check (default: one per processor).")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--repeat", paramLabel = "N", description = "Check each file N times and report the median time.")
    private int repeat = 1;

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail a run directory, as for test; repeatable. " + Baseline.KNOWN_BUGS
                    + " has the known bugs of released systems.")
    private List<String> baselines = List.of();

    @Option(names = "--json", description = "Print one JSON object per file.")
    private boolean json;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Write an HTML page with the verdict and its evidence.")
    private @Nullable Path report;

    @Override
    public Integer call() throws IOException {
        validateOptions();
        Budget checkBudget = Budget.ofDefaults().withTime(budget).withThreads(threads);
        PrintWriter out = out();
        Optional<Baseline> baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println);
        CheckOutput output = json
                ? new CheckOutput.JsonObjects(out, baseline.isPresent())
                : new CheckOutput.Text(out, err(), baseline.isPresent());
        HistoryOptions historyOptions = HistoryOptions.ofDefaults()
                .withIndependentTuples(independent)
                .withOrder(order)
                .withRenames(renames);
        List<Task> tasks = new ArrayList<>();
        for (Path path : paths) {
            CheckSource source = CheckSource.of(plugins(), path, historyOptions);
            if (baseline.isPresent() && !source.isOwnRun()) {
                throw new UsageException("--baseline applies to a run directory with a run.json, but " + path
                        + " is not one; remove --baseline");
            }
            if (!ignored.isEmpty() && source.isOwnRun()) {
                throw new UsageException("--ignore applies to histories of other tools, but " + path
                        + " is a run directory; remove --ignore");
            }
            tasks.add(new Task(source, checker(source)));
        }
        Verdict worst = Verdict.VALID;
        boolean unread = false;
        for (Task task : tasks) {
            try {
                WallBudget wall = hasBudget() ? new WallBudget(budget.multipliedBy(repeat)) : WallBudget.UNLIMITED;
                HistoryChecking.Request request = new HistoryChecking.Request(
                        plugins(),
                        model,
                        workload,
                        options(),
                        budgetFor(task.source(), checkBudget),
                        wall,
                        repeat,
                        Set.copyOf(ignored));
                List<CheckOutput.Checked> runs = concluded(task, request, baseline.orElse(Baseline.EMPTY));
                for (CheckOutput.Checked run : runs) {
                    output.write(run);
                }
                CheckOutput.Checked checked = Collections.max(
                        runs, Comparator.comparing(run -> run.result().verdict()));
                worst = worst.and(checked.result().verdict());
                if (report != null) {
                    Optional<String> page = wall.run(() -> task.source().page(checked, commandLine()));
                    if (page.isPresent()) {
                        Files.writeString(report, page.get());
                    } else {
                        err().println("schism: " + wall.ranOutBefore(report + " was written"));
                        err().flush();
                    }
                }
            } catch (MalformedHistoryException e) {
                // An unreadable file must not prevent the others from being checked.
                output.unreadable(task.source().path(), String.valueOf(e.getMessage()));
                unread = true;
            }
        }
        return exit(worst, unread).number();
    }

    /** Extends the default budget as a run does, because the time to check a history grows with its length. */
    private Budget budgetFor(CheckSource source, Budget given) {
        return hasBudget() ? given : given.withTime(given.time().plus(source.timeLimit()));
    }

    private boolean hasBudget() {
        return spec.commandLine().getParseResult().hasMatchedOption("--budget");
    }

    /** Returns the exit code. An invalid verdict takes precedence over an unreadable file. */
    private static ExitCode exit(Verdict worst, boolean unread) {
        return unread && worst != Verdict.INVALID ? ExitCode.USAGE : ExitCode.of(worst);
    }

    /** A history source and its checker. The checker is empty if it must be inferred from the operations. */
    private record Task(CheckSource source, Optional<Checker> checker) {}

    private List<String> commandLine() {
        List<String> command = new ArrayList<>(List.of(CommandLine.launcher()));
        command.addAll(spec.commandLine().getParseResult().originalArgs());
        return command;
    }

    private void validateOptions() {
        if (model != null && workload != null) {
            throw new UsageException("--model (" + model + ") and --workload (" + workload
                    + ") are mutually exclusive; remove one of them");
        }
        if (renames.containsKey("") || renames.containsValue("")) {
            throw new UsageException("--rename must be OLD=NEW, such as publish=enqueue");
        }
        if (budget.isZero()) {
            throw new UsageException("--budget (0) must be positive, such as 60s");
        }
        if (threads < 1) {
            throw new UsageException("--threads (" + threads + ") must be at least 1");
        }
        if (repeat < 1) {
            throw new UsageException("--repeat (" + repeat + ") must be at least 1");
        }
        if (report != null) {
            validateReportPath(report);
        }
        for (Path path : paths) {
            if (!path.equals(CheckSource.INPUT) && !Files.isReadable(path)) {
                throw new UsageException(
                        path + " does not exist or cannot be read; specify a history file or a run directory");
            }
        }
    }

    private void validateReportPath(Path page) {
        if (paths.size() > 1) {
            throw new UsageException(
                    "--report (" + page + ") accepts one PATH, not " + paths.size() + "; check the others without it");
        }
        Path directory = page.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(page)) {
            throw new UsageException(
                    "--report (" + page + ") cannot be written; specify a file in an existing directory");
        }
    }

    private Optional<Checker> checker(CheckSource source) {
        if (model != null) {
            return Optional.of(source.adapt(model, CheckerChoice.model(plugins(), model, options())));
        }
        return workload != null
                ? Optional.of(source.adapt(workload, CheckerChoice.workload(plugins(), workload, options())))
                : source.defaultChecker(options());
    }

    private CheckerOptions options() {
        return new CheckerOptions(
                        initial == null ? null : initialValue(initial),
                        nullRead,
                        consistency,
                        anomalies,
                        linearizableKeys,
                        sequentialKeys,
                        wfrKeys,
                        false,
                        false)
                .withNegativeBalances(negativeBalances);
    }

    private static @Nullable Object initialValue(String text) {
        try {
            return OperationJson.readUserValue(text);
        } catch (MalformedHistoryException e) {
            throw new UsageException("--initial: " + e.getMessage());
        }
    }

    /** Checks every run in the source and applies the baseline, as far as the time allows. */
    private List<CheckOutput.Checked> concluded(Task task, HistoryChecking.Request request, Baseline baseline)
            throws IOException {
        WallBudget wall = request.wall();
        List<CheckOutput.Checked> runs = wall.run(() -> checked(task, request))
                .orElseGet(() -> unread(task, wall.ranOutBefore("the history was read and checked")));
        if (task.checker().isEmpty()) {
            return runs;
        }
        List<CheckOutput.Checked> concluded = new ArrayList<>();
        for (CheckOutput.Checked run : runs) {
            concluded.add(wall.run(
                            () -> task.source().conclude(run, task.checker().get(), baseline, request.budget()))
                    .orElseGet(() -> run.with(
                            run.result(),
                            List.of("The " + wall.ranOutBefore("the violations were compared with the known bugs")))));
        }
        return concluded;
    }

    /** Checks every run in the source. */
    private List<CheckOutput.Checked> checked(Task task, HistoryChecking.Request request) throws IOException {
        Optional<CheckResult> decided = task.source().resultWithoutHistory();
        if (decided.isPresent()) {
            return withoutHistory(task, Observed.of(decided.get()));
        }
        Optional<String> uncheckable = task.source().uncheckableReason();
        if (uncheckable.isPresent()) {
            return unread(task, uncheckable.get());
        }
        String whyLoaded = "";
        try {
            try {
                return List.of(HistoryChecking.streamed(task.source(), stream(task.source()), request, task.checker()));
            } catch (NotStreamableException e) {
                if (request.wall().passed()) {
                    throw new BudgetExceededException(request.wall().ranOutBefore("the history was loaded"));
                }
                whyLoaded = "the whole history had to be loaded, because " + e.getMessage() + ", but ";
                return loaded(task, request);
            }
        } catch (BudgetExceededException e) {
            return unread(task, String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            // The heap can also run out in a parser thread, a class initializer or close(), all of which wrap the
            // error.
            Optional<String> exhaustion = Heap.exhaustion(e);
            if (exhaustion.isEmpty()) {
                throw e;
            }
            return unread(task, whyLoaded + exhaustion.get());
        }
    }

    private static List<CheckOutput.Checked> unread(Task task, String reason) {
        return withoutHistory(task, Observed.of(new Problem(Problem.Kind.HISTORY, reason)));
    }

    private static List<CheckOutput.Checked> withoutHistory(Task task, Observed observed) {
        return List.of(CheckOutput.Checked.withoutHistory(task.source().path(), observed));
    }

    private HistoryStream stream(CheckSource source) {
        if (repeat > 1) {
            throw new NotStreamableException("--repeat measures the checker alone");
        }
        if (report != null && source.pageNeedsHistory()) {
            throw new NotStreamableException("--report needs it");
        }
        return source.stream().orElseThrow(() -> new NotStreamableException("it is not a regular file of JSON lines"));
    }

    private List<RecordedHistory> read(CheckSource source) throws IOException {
        return source.read().stream().map(run -> run.withoutOperations(ignored)).toList();
    }

    private List<CheckOutput.Checked> loaded(Task task, HistoryChecking.Request request) throws IOException {
        List<RecordedHistory> runs = read(task.source());
        Optional<Operation> keyed =
                independent || (task.checker().isPresent() && !CheckerChoice.isSystemSpecific(plugins(), workload))
                        ? Optional.empty()
                        : IndependentKeys.keyed(runs.get(0).history());
        Optional<CheckSource> splitSource = keyed.filter(first -> runs.stream()
                        .skip(1)
                        .allMatch(run -> IndependentKeys.keyed(run.history()).isPresent()))
                .filter(first -> runs.stream()
                        .allMatch(
                                run -> IndependentKeys.missingKey(run.history()).isEmpty()))
                .flatMap(operation -> task.source().withIndependentKeys());
        List<String> notes = splitSource.isPresent()
                ? List.of("Split values into key and value, as with --independent: "
                        + IndependentKeys.describe(keyed.get()))
                : List.of();
        List<CheckOutput.Checked> results = new ArrayList<>();
        for (RecordedHistory run : splitSource.isPresent() ? read(splitSource.get()) : runs) {
            results.add(new HistoryChecking(task.source(), Recording.Loaded.of(run), request, notes)
                    .check(task.checker(), independent || splitSource.isPresent()));
        }
        return results;
    }
}
