package io.schism.cli.internal.check;

import io.schism.checkers.Budget;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.OperationJson;
import io.schism.checkers.model.NullRead;
import io.schism.cli.spi.console.BaselineReader;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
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
                    + "(.jsonl, .edn, .json, history.txt, jepsen.log; optionally .gz).",
            "Any other directory is searched for those: for runs, and for .jsonl, .json, .edn, .txt and .log files."
        },
        footer = {
            "",
            "An option that the chosen checker does not use is an error.",
            "Output: one line per history with verdict, checking time and path; assumptions and violations follow.",
            "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error or a malformed file, 70 harness error.",
            "With several histories, a summary follows and the worst result is the exit code; invalid is the worst."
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
            description = "Time limit to read, check and explain each history, such as 500ms or 5m"
                    + " (default: 60s to check, plus a run's --time-limit).")
    private Duration budget = Duration.ofSeconds(60);

    @Option(names = "--threads", paramLabel = "N", description = "Threads for all checks (default: one per processor).")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--repeat", paramLabel = "N", description = "Check each file N times and report the median time.")
    private int repeat = 1;

    @Option(
            names = "--baseline",
            paramLabel = "FILE",
            description = "Failures that do not fail a run directory, as for test; repeatable. " + Baseline.KNOWN_BUGS
                    + " has the known bugs of released systems.")
    private List<String> baselines = List.of();

    @Option(names = "--json", description = "Print one JSON object per history.")
    private boolean json;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Write an HTML page with the verdict and its evidence.")
    private @Nullable Path report;

    @Override
    public Integer call() throws IOException {
        validateOptions();
        Optional<Baseline> baseline = BaselineReader.load(plugins(), baselines, json ? line -> {} : err()::println);
        CheckOutput output = json
                ? new CheckOutput.JsonObjects(out(), err(), baseline.isPresent())
                : new CheckOutput.Text(out(), err(), baseline.isPresent());
        HistoryOptions historyOptions = HistoryOptions.ofDefaults()
                .withIndependentTuples(independent)
                .withOrder(order)
                .withRenames(renames);
        FoundHistories found = HistoryFinder.find(plugins(), paths, historyOptions);
        CheckSettings settings = settings(baseline.orElse(Baseline.EMPTY));
        validateSources(found, settings, baseline.isPresent());

        List<CheckJob> jobs = found.entries().stream()
                .map(entry -> new CheckJob(entry, settings, !found.single()))
                .toList();
        CheckSummary summary = new CheckSummary(found.passedOver());
        // --repeat measures a time, which neighbors would change.
        CheckScheduler.run(jobs, repeat > 1 ? 1 : threads, outcome -> print(outcome, output, summary));
        if (!found.single()) {
            output.summary(summary.line());
        }
        return summary.exitCode().number();
    }

    private CheckSettings settings(Baseline baseline) {
        return new CheckSettings(
                plugins(),
                model,
                workload,
                options(),
                Budget.ofDefaults().withTime(budget).withThreads(threads),
                spec.commandLine().getParseResult().hasMatchedOption("--budget"),
                repeat,
                ignored,
                independent,
                report != null,
                baseline);
    }

    private void print(CheckJob.Outcome outcome, CheckOutput output, CheckSummary summary) throws IOException {
        switch (outcome) {
            case CheckJob.Refused(Path path, String message) -> {
                output.unreadable(path, message);
                summary.addUnreadable();
            }
            case CheckJob.Concluded concluded -> {
                for (CheckOutput.Checked run : concluded.runs()) {
                    output.write(run);
                    summary.add(run.result().verdict());
                }
                if (report != null) {
                    writeReport(report, concluded);
                }
            }
        }
    }

    private void writeReport(Path file, CheckJob.Concluded concluded) throws IOException {
        CheckOutput.Checked worst = Collections.max(
                concluded.runs(), Comparator.comparing(run -> run.result().verdict()));
        Optional<String> page = concluded.wall().run(() -> concluded.source().page(worst, commandLine()));
        if (page.isPresent()) {
            Files.writeString(file, page.get());
        } else {
            err().println("schism: " + concluded.wall().ranOutBefore(file + " was written"));
            err().flush();
        }
    }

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
        Path directory = page.toAbsolutePath().getParent();
        if (directory == null || !Files.isWritable(directory) || Files.isDirectory(page)) {
            throw new UsageException(
                    "--report (" + page + ") cannot be written; specify a file in an existing directory");
        }
    }

    /** Rejects options that do not fit the histories, before the first one is checked. */
    private void validateSources(FoundHistories found, CheckSettings settings, boolean baseline) {
        if (report != null && found.entries().size() > 1) {
            throw new UsageException("--report (" + report + ") accepts one history, not "
                    + found.entries().size() + "; check the others without it");
        }
        for (FoundHistories.Entry entry : found.entries()) {
            if (!(entry instanceof FoundHistories.Opened(CheckSource source, boolean named))) {
                continue;
            }
            if (baseline && RecordedRun.lacksInfo(source)) {
                throw new UsageException("--baseline applies to a run directory with a run.json, but " + source.path()
                        + " is not one; remove --baseline");
            }
            if (!ignored.isEmpty() && !RecordedRun.lacksInfo(source)) {
                throw new UsageException("--ignore applies to histories of other tools, but " + source.path()
                        + " is a run directory; remove --ignore");
            }
            // A single history fails at once anyway, and one in a directory fails on its own.
            if (named && !found.single()) {
                var _ = settings.checkerFor(source);
            }
        }
        if (found.searched()) {
            var _ = settings.namedChecker();
        }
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
}
