package io.schism.cli.spi.console;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.report.ConsoleSummary;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.CheckerList;
import io.schism.results.spi.store.StoredJson;
import io.schism.results.spi.store.VerdictFormats;
import io.schism.results.spi.verdict.Assessment;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Status;
import java.io.PrintWriter;
import java.io.Writer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;

/**
 * Executes one or more runs, stopping at the first invalid one, and prints their results.
 *
 * @param json whether to print one JSON object per run
 * @param maxRuns the maximum number of runs
 * @param page the page that shows each run, if any
 * @param baseline the failures that do not make a run invalid, if there is a baseline
 */
public record RunSeries(
        PrintWriter out,
        PrintWriter err,
        boolean json,
        int maxRuns,
        Optional<LivePage> page,
        Optional<Baseline> baseline) {
    private static final int SEED_BOUND = 1_000_000;
    private static final String SEED = "--seed";
    private static final String REPEAT = "--repeat";
    /** Options that apply to the series rather than to a single run. */
    private static final Set<String> SERIES_OPTIONS = Set.of(REPEAT, "--test-count", SEED);

    public RunSeries {
        if (maxRuns < 1) {
            throw new UsageException(REPEAT + " (" + maxRuns + ") must be at least 1");
        }
    }

    /** Creates a series without a live page or a baseline. */
    public RunSeries(PrintWriter out, PrintWriter err, boolean json, int maxRuns) {
        this(out, err, json, maxRuns, Optional.empty(), Optional.empty());
    }

    /**
     * Executes the runs. The first has the test's seed or a random one, and each further run increments it.
     *
     * @param commandLine the command line, starting with {@code ./schism}
     * @param check validates a configuration and throws {@link UsageException} to reject it
     * @return the numeric value of the worst run's {@link ExitCode}; unknown if the series was interrupted and no run
     *     was invalid
     */
    public int execute(RunOptions options, List<String> commandLine, Consumer<RunConfiguration> check) {
        long seed = options.test().find(TestKey.SEED).orElseGet(() -> (long) new SecureRandom().nextInt(SEED_BOUND));
        if (maxRuns > 1) {
            options.failFastByDefault();
        }
        AtomicBoolean stopped = new AtomicBoolean();
        RunOutcome worst = null;
        int completedRuns = 0;
        while (completedRuns < maxRuns && !stopped.get() && !(worst != null && verdict(worst) == Verdict.INVALID)) {
            RunConfiguration configuration = options.seed(seed + completedRuns)
                    .commandLine(singleRunCommand(commandLine, seed + completedRuns))
                    .build();
            check.accept(configuration);
            RunOutcome outcome = run(configuration, stopped);
            completedRuns++;
            if (maxRuns > 1 && !json) {
                out.println(line(completedRuns, outcome));
            }
            out.flush();
            worst = worst == null || verdict(outcome).compareTo(verdict(worst)) >= 0 ? outcome : worst;
        }
        RunOutcome shown = Objects.requireNonNull(worst, "most is positive");
        if (!json) {
            printSummary(options.test(), shown);
        }
        out.flush();
        if (completedRuns < maxRuns && verdict(shown) != Verdict.INVALID) {
            err.println(
                    "schism: stopped after " + completedRuns + " of " + maxRuns + " runs, so the result is unknown");
            err.flush();
            return ExitCode.UNKNOWN.number();
        }
        return ExitCode.of(verdict(shown)).number();
    }

    private static Verdict verdict(RunOutcome run) {
        return run.result().verdict();
    }

    private RunOutcome run(RunConfiguration configuration, AtomicBoolean stopped) {
        try (ProgressLine line = ProgressLine.onErr(json ? new PrintWriter(Writer.nullWriter()) : err)) {
            TestRun test = new TestRun(configuration, line::println);
            baseline.ifPresent(test::accept);
            Runnable stop = () -> {
                stopped.set(true);
                line.println("stopping early (press Ctrl-C again to exit immediately)");
                test.stop();
            };
            try (Interrupts interrupts = Interrupts.handledBy(stop)) {
                line.follow(test.progress(), () -> test.configuration().timeLimit());
                page.ifPresent(live -> {
                    err.println("watch at " + live.show(test));
                    err.flush();
                });
                RunOutcome outcome = test.execute();
                page.ifPresent(live -> live.conclude(outcome));
                out.print(json ? object(outcome) : "");
                return outcome;
            }
        }
    }

    /** Returns the command line that repeats a single run of the series. */
    private static List<String> singleRunCommand(List<String> commandLine, long seed) {
        List<String> singleRunCommand = new ArrayList<>();
        int end = commandLine.contains("--") ? commandLine.indexOf("--") : commandLine.size();
        for (int i = 0; i < end; i++) {
            String argument = commandLine.get(i);
            if (!SERIES_OPTIONS.contains(argument.split("=", 2)[0])) {
                singleRunCommand.add(argument);
            } else if (!argument.contains("=")) {
                i++;
            }
        }
        singleRunCommand.addAll(List.of(SEED, Long.toString(seed)));
        singleRunCommand.addAll(commandLine.subList(end, commandLine.size()));
        return singleRunCommand;
    }

    private String line(int number, RunOutcome outcome) {
        Result result = outcome.result();
        String reason = result.withoutBaseline() == Verdict.VALID ? "" : "  " + result.reason();
        return "run " + number + " of " + maxRuns + "  " + (result.status() + " " + result.qualifier()).strip()
                + "  seed "
                + outcome.record().info().seed() + "  "
                + Formats.count(outcome.record().activity().invocations(), "operation") + "  " + outcome.directory()
                + reason;
    }

    private void printSummary(TestSpec test, RunOutcome outcome) {
        // Bypass escaping: the summary contains its own color codes and sanitizes the text that it quotes.
        SafeWriter.printTrusted(
                out,
                "\n"
                        + ConsoleSummary.of(
                                outcome.record(),
                                outcome.result(),
                                outcome.directory().toString(),
                                Terminal.OUT.supportsColor()));
        out.print(suggestion(test, outcome.record().info()));
        if (outcome.result().decided().stream()
                .anyMatch(finding -> baseline.isPresent() || finding.status() != Status.NEW)) {
            printFindings(outcome.result());
        }
    }

    /** Ends the summary with what the baseline accepted, and with the verdict that results. */
    private void printFindings(Result run) {
        out.println();
        for (Finding finding : run.passing()) {
            out.println(finding.describe());
        }
        for (Finding finding : run.rejected()) {
            out.println(finding.describe());
            out.println(
                    "accept  " + CommandLine.schism(List.of("nightly", "accept", finding.id(), "--reason", "TEXT")));
        }
        out.println();
        out.println((run.verdict().name() + " " + run.qualifier()).strip() + "  " + run.reason());
    }

    /**
     * Returns a hint to add faults if the run had none by default. Some systems default to no faults to keep a first
     * run quick.
     */
    private static String suggestion(TestSpec requested, RunInfo run) {
        return run.test().find(TestKey.FAULTS).equals(Optional.of("none"))
                        && !requested.has(TestKey.FAULTS)
                        && !requested.has(TestKey.ENDPOINTS)
                        && run.nodes().size() > 1
                ? "next    No faults were injected. Add --faults partition to partition the network.\n"
                : "";
    }

    /** Formats the outcome as a single-line JSON object. */
    private String object(RunOutcome outcome) {
        Result result = outcome.result();
        OptionalLong first = result.checks().firstViolationTime();
        Optional<BugLabel> bug = result.attribution().label();
        JsonOutput object = new JsonOutput(
                result.verdict(),
                result.reason(),
                first.isPresent() ? first.getAsLong() : null,
                bug.filter(BugLabel::confirmed).map(BugLabel::id).orElse(null),
                bug.filter(label -> !label.confirmed()).map(BugLabel::id).orElse(null),
                result.assessment(),
                VerdictFormats.jsonOfFailures(result.attribution().failures()),
                CheckerList.json(result.scope()),
                baseline.isPresent() ? VerdictFormats.json(result.passing()) : null,
                baseline.isPresent() ? VerdictFormats.json(result.rejected()) : null,
                result.observed().failedFast(),
                outcome.directory().toString(),
                outcome.record().info().seed(),
                outcome.record().activity().invocations(),
                CheckerList.of(result.observed()).stream()
                        .map(part -> new Part(part.checker(), part.verdict(), part.reason()))
                        .toList(),
                outcome.record().notes());
        return StoredJson.line(object) + "\n";
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record JsonOutput(
            Verdict verdict,
            String reason,
            @Nullable Long firstViolationNanos,
            @Nullable String knownBug,
            @Nullable String resembles,
            Assessment results,
            List<?> failures,
            List<?> scope,
            @Nullable List<?> accepted,
            @Nullable List<?> rejected,
            boolean failedFast,
            String directory,
            long seed,
            long operations,
            List<Part> checkers,
            List<String> notes) {}

    private record Part(String checker, Verdict verdict, String reason) {}
}
