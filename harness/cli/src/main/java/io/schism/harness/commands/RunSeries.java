package io.schism.harness.commands;

import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.Verdict;
import io.schism.harness.commands.console.ExitCode;
import io.schism.harness.commands.console.Interrupts;
import io.schism.harness.commands.console.LivePage;
import io.schism.harness.commands.console.ProgressLine;
import io.schism.harness.commands.console.SafeWriter;
import io.schism.harness.commands.console.Terminal;
import io.schism.harness.commands.console.UsageException;
import io.schism.harness.run.RunConfiguration;
import io.schism.harness.run.RunOptions;
import io.schism.harness.run.RunOutcome;
import io.schism.harness.run.TestRun;
import io.schism.results.Assessment;
import io.schism.results.RunInfo;
import io.schism.results.report.ConsoleSummary;
import io.schism.results.store.Json;
import io.schism.results.store.RunStore;
import java.io.PrintWriter;
import java.io.Writer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Executes one or more runs, stopping at the first invalid one, and prints their results.
 *
 * @param json whether to print one JSON object per run
 * @param maxRuns the maximum number of runs
 * @param page the page that shows each run, if any
 */
public record RunSeries(PrintWriter out, PrintWriter err, boolean json, int maxRuns, Optional<LivePage> page) {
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

    /** Creates a series without a live page. */
    public RunSeries(PrintWriter out, PrintWriter err, boolean json, int maxRuns) {
        this(out, err, json, maxRuns, Optional.empty());
    }

    /**
     * Executes the runs.
     *
     * @param commandLine the command line, starting with {@code ./schism}
     * @param seeded whether the user gave a seed; the first run uses it, and each further run increments it
     * @param check validates a configuration and throws {@link IllegalArgumentException} to reject it
     * @return the numeric value of the worst run's {@link ExitCode}; unknown if the series was interrupted and no run
     *     was invalid
     */
    public int execute(RunOptions options, List<String> commandLine, boolean seeded, Consumer<RunConfiguration> check) {
        try {
            long seed = seeded ? options.build().seed() : new SecureRandom().nextInt(SEED_BOUND);
            if (maxRuns > 1) {
                options.soak().failFastByDefault();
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
                printSummary(shown);
            }
            out.flush();
            if (completedRuns < maxRuns && verdict(shown) != Verdict.INVALID) {
                err.println("schism: stopped after " + completedRuns + " of " + maxRuns
                        + " runs, so the result is unknown");
                err.flush();
                return ExitCode.UNKNOWN.number();
            }
            return ExitCode.of(verdict(shown)).number();
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private static Verdict verdict(RunOutcome outcome) {
        return outcome.result().verdict();
    }

    private RunOutcome run(RunConfiguration configuration, AtomicBoolean stopped) {
        try (ProgressLine line =
                new ProgressLine(json ? new PrintWriter(Writer.nullWriter()) : err, Terminal.ERR.rewrites())) {
            TestRun test = new TestRun(configuration, line::println);
            Runnable stop = () -> {
                stopped.set(true);
                line.println("stopping early (press Ctrl-C again to exit immediately)");
                test.stop();
            };
            try (Interrupts interrupts = Interrupts.handledBy(stop)) {
                line.follow(test.progress(), configuration.timeLimit());
                page.ifPresent(live -> {
                    err.println("watch at " + live.show(test));
                    err.flush();
                });
                RunOutcome outcome = test.execute();
                page.ifPresent(live -> live.conclude(outcome));
                out.print(json ? object(outcome, test.failedFast()) : "");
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
        String reason =
                verdict(outcome) == Verdict.VALID ? "" : "  " + outcome.result().reason();
        return "run " + number + " of " + maxRuns + "  " + verdict(outcome).id() + "  seed "
                + outcome.record().info().seed() + "  "
                + Formats.count(outcome.record().activity().invocations(), "operation") + "  " + outcome.directory()
                + reason;
    }

    private void printSummary(RunOutcome outcome) {
        // Bypass escaping: the summary contains its own color codes and sanitizes the text that it quotes.
        SafeWriter.printTrusted(
                out,
                "\n"
                        + ConsoleSummary.of(
                                outcome.record(), outcome.directory().toString(), Terminal.OUT.supportsColor()));
        out.print(suggestion(outcome.record().info()));
    }

    /**
     * Returns a hint to add faults if the run had none by default. Some systems default to no faults to keep a first
     * run quick.
     */
    static String suggestion(RunInfo run) {
        boolean faultsSpecified = run.commandLine().stream()
                .anyMatch(argument -> List.of("--faults", "--plan", "--nemesis").contains(argument.split("=", 2)[0]));
        return "none".equals(run.configuration().get("faults"))
                        && List.of().equals(run.configuration().getOrDefault("endpoints", List.of()))
                        && !faultsSpecified
                        && run.nodes().size() > 1
                ? "next    No faults were injected. Add --faults partition to partition the network.\n"
                : "";
    }

    /** Formats the outcome as a single-line JSON object. */
    private static String object(RunOutcome outcome, boolean failedFast) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("verdict", verdict(outcome).id());
        object.put("reason", outcome.result().reason());
        outcome.result().firstViolationTime().ifPresent(time -> object.put("firstViolationNanos", time));
        RunStore.open(outcome.directory())
                .readBugLabel()
                .ifPresent(label -> object.put(label.confirmed() ? "knownBug" : "resembles", label.id()));
        object.put("results", Assessment.of(outcome.result()));
        object.put("failures", RunStore.open(outcome.directory()).readFailures());
        object.put("failedFast", failedFast);
        object.put("directory", outcome.directory().toString());
        object.put("seed", outcome.record().info().seed());
        object.put("operations", outcome.record().activity().invocations());
        object.put(
                "checkers",
                outcome.result().parts().stream().map(RunSeries::part).toList());
        object.put("notes", outcome.record().notes());
        return Json.line(object) + "\n";
    }

    private static Map<String, String> part(CheckResult result) {
        Map<String, String> part = new LinkedHashMap<>();
        part.put("checker", result.checker());
        part.put("verdict", result.verdict().id());
        part.put("reason", result.reason());
        return part;
    }
}
