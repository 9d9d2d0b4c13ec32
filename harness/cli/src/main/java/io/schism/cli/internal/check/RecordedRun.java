package io.schism.cli.internal.check;

import io.schism.api.spi.application.ApplicationProvider;
import io.schism.base.spi.input.Durations;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.HistoryOptions;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.HistoryStream;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.history.RecordedHistory;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.stats.StatisticsMetrics;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RecordedWorkload;
import io.schism.core.spi.verdict.StoredRun;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.report.Report;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Problem;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.BugLabel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A Schism run directory. The recorded workload selects the checkers. The last line of the history may be truncated
 * if the run was killed.
 *
 * @param path the directory
 * @param run the run stored in it
 * @param options the options for reading the history
 */
record RecordedRun(Plugins plugins, Path path, RunDirectory run, HistoryOptions options) implements CheckSource {
    /** Returns whether this path is a run directory. */
    static boolean at(Path path) {
        return Files.exists(path.resolve("run.json")) || Files.exists(path.resolve("history.jsonl"));
    }

    /** Returns whether the source is anything but a run with a {@code run.json}. Does not read that file. */
    static boolean lacksInfo(CheckSource source) {
        return !(source instanceof RecordedRun recorded && Files.exists(recorded.run.infoFile()));
    }

    static RecordedRun of(Plugins plugins, Path path, HistoryOptions options) {
        try {
            RunDirectory run = RunStore.open(path);
            if (!Files.isReadable(run.history().newestFile())) {
                throw new UsageException(
                        path + " contains no history.jsonl; specify a run directory or a history file");
            }
            // Schism records operations in real-time order, so the line order can be trusted.
            boolean ordered = options.order() == HistoryOptions.Order.AUTO && Files.exists(run.infoFile());
            HistoryOptions reading = ordered ? options.withOrder(HistoryOptions.Order.LINES) : options;
            return new RecordedRun(plugins, path, run, reading.forOwnRun());
        } catch (RunStoreException e) {
            throw new UsageException(e.getMessage() + (at(path) ? "" : "; specify a run directory or a history file"));
        }
    }

    @Override
    public List<RecordedHistory> read() throws IOException {
        if (!run.history().segmented()) {
            return HistoryReader.readRuns(run.historyFile(), options);
        }
        try (InputStream in = run.history().open()) {
            return HistoryReader.readRuns(in, run.historyFile().toString(), options);
        }
    }

    /** Refuses a history with gaps: a read of a value that was written in a gap would look like a violation. */
    @Override
    public Optional<String> uncheckableReason() {
        String original = run.readObserved()
                .map(stored -> "; the run itself was "
                        + CheckOutput.Checked.resultOf(path, stored).verdict().id() + " (" + stored.describe() + ")")
                .orElseGet(this::describeAnnouncements);
        return run.history().describeMissing().map(missing -> missing + ", so it cannot be checked again" + original);
    }

    /** Names the violations of an unfinished run. They do not make it invalid: the final check can retract them. */
    private String describeAnnouncements() {
        List<String> violations = StoredRun.announcements(run);
        return violations.isEmpty()
                ? ""
                : "; " + String.join("; ", violations)
                        + "; the run did not reach the final check that would confirm this";
    }

    @Override
    public boolean pageNeedsHistory() {
        return run.readInfo().isEmpty();
    }

    @Override
    public Optional<HistoryStream> stream() {
        return Optional.of(new HistoryStream(
                () -> run.history().segmented() ? run.history().open() : Files.newInputStream(run.historyFile()),
                run.historyFile().toString(),
                options));
    }

    @Override
    public List<String> notes() {
        return StoredRun.crashNotes(run);
    }

    @Override
    public Duration timeLimit() {
        return run.readInfo()
                .flatMap(info ->
                        Durations.parse(String.valueOf(info.configuration().get("time-limit"))))
                .filter(limit -> !limit.isNegative())
                .orElse(Duration.ZERO);
    }

    @Override
    public Optional<Checker> defaultChecker(CheckerOptions checkerOptions) {
        StoredRun stored = stored().orElseThrow(() -> new UsageException(
                run.infoFile() + " is missing, so the run's workload is unknown; specify --model or --workload"));
        RunInfo info = stored.info();
        if (info.workload().equals(ApplicationProvider.WORKLOAD)
                && stored.system().isEmpty()) {
            throw new UsageException("this run tested the application " + info.system()
                    + ", which is needed to check it; load it with --plugin PATH");
        }
        List<Checker> checkers;
        // A run without a workload, such as one in lock-step, names its models.
        if (info.configuration().get("models") instanceof List<?> models) {
            checkers = models.stream()
                    .map(name -> CheckerChoice.model(plugins, String.valueOf(name), checkerOptions))
                    .filter(checker -> !hadNothingFor(checker, info))
                    .toList();
        } else if (info.workload().equals(RunInfo.NO_WORKLOAD)) {
            checkers = List.of();
        } else if (workload(info).isEmpty() && !CheckerChoice.names(plugins).contains(info.workload())) {
            throw new UsageException("the run's workload (" + info.workload()
                    + ") is not installed; load it with --plugin PATH, or specify --model");
        } else {
            checkers = workload(info)
                    .map(workload -> checkers(workload, checkerOptions))
                    .orElseGet(() ->
                            CheckerChoice.parts(CheckerChoice.workload(plugins, info.workload(), checkerOptions)));
        }
        return Optional.of(compared(
                wholeRun(stored, checkers, part -> false),
                checkerOptions.overrides().isEmpty()));
    }

    /** Replaces only the checkers of the run's workload, so that a crash or a broken Raft rule still counts. */
    @Override
    public Checker adapt(String name, Checker checker) {
        return compared(
                stored().<Checker>map(
                                stored -> wholeRun(stored, CheckerChoice.parts(checker), ofWorkload(stored.info())))
                        .orElse(checker),
                false);
    }

    /** Selects the results of the run's workload or, if that is not installed, those that cite operations. */
    private Predicate<CheckResult> ofWorkload(RunInfo info) {
        Optional<List<String>> names = workload(info)
                .map(workload -> checkers(workload, CheckerOptions.ofDefaults()).stream()
                        .map(Checker::name)
                        .toList());
        return part -> names.map(own -> own.contains(part.checker()))
                .orElseGet(() -> part.allEvidence()
                        .anyMatch(evidence -> !evidence.operations().isEmpty()));
    }

    private Optional<StoredRun> stored() {
        return run.readInfo().map(info -> new StoredRun(run, info, plugins.findSystem(info.system())));
    }

    private static Checker wholeRun(StoredRun stored, List<Checker> checkers, Predicate<CheckResult> replaced) {
        try {
            return stored.checker(checkers, replaced);
        } catch (IOException | MalformedHistoryException e) {
            throw new UsageException(e.getMessage() + "; restore the file, or remove it to check the history alone");
        }
    }

    private Checker compared(Checker checker, boolean sameGuarantees) {
        return run.readChecks()
                .<Checker>map(original -> new RecheckedRun(checker, original, sameGuarantees, recordedLines(original)))
                .orElse(checker);
    }

    /** Returns how many client operations the history had at least. */
    private long recordedLines(CheckResult original) {
        return StatisticsMetrics.in(original)
                .map(StatisticsMetrics::historyLines)
                .or(() -> run.readInfo().map(info -> statedLines(info, original)))
                .orElse(0L);
    }

    private static long statedLines(RunInfo info, CheckResult original) {
        if (info.configuration().get(RunInfo.HISTORY_LINES) instanceof Number lines) {
            return lines.longValue();
        }
        // The lab completes every call, and its checker counts them.
        return original.find("linearizable")
                .filter(part -> !info.inLockStep() && info.configuration().containsKey("models"))
                .flatMap(part -> part.details(Linearizable.Details.class))
                .map(details -> 2 * details.operations())
                .orElse(0L);
    }

    /**
     * Returns whether the run had nothing for this checker, like a case of the lab without clients. A search is
     * different: its verdict covers all episodes, so it lacks the checkers of the one that it stores.
     */
    private boolean hadNothingFor(Checker checker, RunInfo info) {
        return !info.inLockStep()
                && !run.history().segmented()
                && run.historyFile().toFile().length() == 0
                && run.readChecks()
                        .filter(original -> original.find(checker.name()).isEmpty())
                        .isPresent();
    }

    @Override
    public boolean isOwnRun() {
        return run.readInfo().isPresent();
    }

    @Override
    public Observed observed(CheckResult checks) {
        Observed observed = stored().map(stored -> stored.observed(checks)).orElse(Observed.of(checks));
        // A change of the files comes before the problems that the run had.
        return observed.withProblems(observed.problems().stream()
                .map(it -> new Problem(it.kind(), it.reason(), it.after().or(() -> Optional.of(RecheckedRun.HISTORY))))
                .toList());
    }

    @Override
    public CheckOutput.Checked conclude(CheckOutput.Checked checked, Checker checker, Baseline baseline, Budget budget)
            throws IOException {
        Optional<StoredRun> stored = stored();
        if (stored.isEmpty() || !checked.result().observed().failed()) {
            return checked; // without a failure, the history need not be loaded
        }
        List<String> notes = new ArrayList<>();
        Result result = stored.get()
                .with(checked.result().observed(), CheckerChoice.parts(checker), budget)
                .decide(baseline, notes::add);
        result.attribution().label().map(BugLabel::describe).ifPresent(notes::add);
        result.attribution()
                .cause()
                .filter(cause -> cause.rule() == Cause.Rule.DATA_NOT_KEPT)
                .ifPresent(loss -> notes.add(loss.description()));
        return checked.with(result, notes);
    }

    private Optional<RecordedWorkload> workload(RunInfo info) {
        return RecordedWorkload.of(plugins, info);
    }

    private static List<Checker> checkers(RecordedWorkload recorded, CheckerOptions checkerOptions) {
        CheckerChoice.rejectUnsupportedOptions(recorded.workload(), checkerOptions);
        return recorded.runCheckers(checkerOptions);
    }

    @Override
    public String page(CheckOutput.Checked checked, List<String> command) throws IOException {
        Optional<StoredRun> stored = stored();
        if (stored.isEmpty()) {
            return CheckSource.super.page(checked, command);
        }
        RunRecord record = stored.get()
                .with(checked.result().observed(), List.of(), Budget.ofDefaults())
                .record();
        List<String> notes = new ArrayList<>(record.notes());
        checked.dropped().ifPresent(dropped -> notes.add("The history omits " + dropped));
        return Report.html(
                record.with(checked.result().checks(), notes)
                        .withCause(checked.result().attribution().cause()),
                checked.result(),
                run,
                stored.get().system().map(LogFormat::of).orElse(LogFormat.TEXT));
    }
}
