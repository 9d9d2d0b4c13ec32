package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Binaries;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.Formats;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.campaign.NoisyBisection.Trial;
import io.schism.nightly.internal.campaign.RunProcess.Outcome;
import io.schism.results.Assessment;
import io.schism.results.RunInfo;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Repeats the faults of a failing run on several versions of its system, to find the first version that has the
 * failure. Runs are logged, so a new search of the same run resumes.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Bisect {
    private static final String DIRECTORY = "bisect";

    private final List<String> binaries;
    private final Path directory;
    private final Duration budget;
    private final Consumer<String> progress;
    private final RunProcess process;
    private final Setup setup;
    private final SoughtFailure sought;
    private final NoisyBisection search;
    private volatile boolean stopped;

    /**
     * The result of a search.
     *
     * @param found whether the first bad version was identified
     * @param lines the runs per version and the conclusion, as plain text
     */
    public record Result(boolean found, List<String> lines) {}

    /** A line of the log. */
    private record LoggedRun(String binary, Trial trial, String directory) {
        LoggedRun {
            Objects.requireNonNull(trial, "trial");
        }
    }

    /**
     * Prepares a search.
     *
     * @param schism the command that starts Schism, without a subcommand
     * @param run an invalid run
     * @param binaries values of {@code --binary}, oldest first
     * @param progress receives a line for each run
     * @throws IllegalArgumentException if the run is not invalid, or a binary is repeated or unavailable
     */
    public Bisect(
            Plugins plugins,
            List<String> schism,
            RunDirectory run,
            List<String> binaries,
            Duration budget,
            Consumer<String> progress) {
        if (run.readFailures().isEmpty()) {
            throw new IllegalArgumentException(
                    run.path() + " is not invalid, so there is nothing to bisect; specify an invalid run");
        }
        if (binaries.size() < 2 || Set.copyOf(binaries).size() < binaries.size()) {
            throw new IllegalArgumentException(
                    "--binaries needs at least two different versions, oldest first, such as 3.5,3.6,3.7");
        }
        RunInfo info = run.readInfo()
                .orElseThrow(
                        () -> new IllegalArgumentException(run.path() + " has no run.json, so it cannot be repeated"));
        this.setup = Setup.of(info, Shrink.verifiedFaults(run));
        if (setup.options().containsKey("image") || setup.options().containsKey("compose")) {
            throw new IllegalArgumentException(run.path()
                    + " took its version from --image or --compose; repeat it with --binary, and bisect that run");
        }
        binaries.forEach(binary -> requireAvailable(plugins.system(info.system()), info, binary));
        this.binaries = List.copyOf(binaries);
        this.directory = realPath(run.path()).resolve(DIRECTORY);
        this.budget = budget;
        this.progress = progress;
        this.process = new RunProcess(schism, directory);
        process.failFast(false); // an old version may have other bugs, which must not end its runs
        this.sought = SoughtFailure.of(run);
        this.search = new NoisyBisection(binaries.size());
    }

    /** Resolves a link such as {@code latest}, which the next run would move. */
    private static Path realPath(Path run) {
        try {
            return run.toRealPath();
        } catch (IOException e) {
            throw new EnvironmentException("cannot resolve " + run + ": " + e.getMessage(), e);
        }
    }

    private static void requireAvailable(DatabaseProvider system, RunInfo info, String binary) {
        try {
            Binaries.of(system).unsupportedReason(binary).ifPresent(reason -> {
                throw new IllegalArgumentException(reason);
            });
            var unused = system.create(SystemOptions.local(info.settings(), Optional.of(binary)));
        } catch (IllegalArgumentException | EnvironmentException e) {
            throw new IllegalArgumentException("--binaries (" + binary + "): " + e.getMessage(), e);
        }
    }

    /** Searches until the first bad version is known with enough confidence, or the budget is spent. */
    public Result run() {
        long startNanos = System.nanoTime();
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new EnvironmentException("cannot create " + directory + ": " + e.getMessage(), e);
        }
        AtomicFile.write(planFile(), setup.plan(true));
        List<LoggedRun> logged = JsonLines.read(logFile(), LoggedRun.class).stream()
                .filter(run -> binaries.contains(run.binary) && run.trial != Trial.INCONCLUSIVE)
                .toList();
        logged.forEach(run -> search.record(binaries.indexOf(run.binary), run.trial));
        progress.accept("searching " + Formats.count(binaries.size(), "version") + " for " + sought.key() + ", with "
                + Formats.count(setup.faults().size(), "fault")
                + (logged.isEmpty() ? "" : "; reusing " + Formats.count(logged.size(), "run") + " from " + logFile()));
        while (search.next().isPresent() && !stopped && System.nanoTime() - startNanos < budget.toNanos()) {
            attempt(search.next().getAsInt());
        }
        return result();
    }

    /** Stops the current run and the search. */
    public void stop() {
        stopped = true;
        process.stop();
    }

    private void attempt(int version) {
        String binary = binaries.get(version);
        Outcome outcome = process.run(arguments(binary));
        Path run = outcome.directory();
        Optional<String> incomplete = run == null
                ? Optional.of(outcome.reason())
                : RunStore.open(run)
                        .readVerdict()
                        .map(result -> Assessment.of(result).completeness())
                        .map(result -> result.verdict() == Verdict.VALID
                                ? Optional.<String>empty()
                                : Optional.of(result.reason()))
                        .orElse(Optional.of(outcome.reason()));
        Trial trial =
                sought.occursIn(outcome) ? Trial.FAILED : incomplete.isEmpty() ? Trial.PASSED : Trial.INCONCLUSIVE;
        JsonLines.add(logFile(), new LoggedRun(binary, trial, run == null ? "" : run.toString()));
        process.recorded();
        search.record(version, trial);
        progress.accept(binary + "  "
                + switch (trial) {
                    case FAILED -> "failed: " + outcome.reason();
                    case PASSED ->
                        outcome.verdict() == Verdict.VALID
                                ? "passed"
                                : "passed, but had another failure: " + outcome.reason();
                    case INCONCLUSIVE -> "inconclusive: " + incomplete.orElse("");
                });
    }

    private Result result() {
        List<String> lines = new ArrayList<>();
        int width = binaries.stream().mapToInt(String::length).max().orElseThrow();
        for (int i = 0; i < binaries.size(); i++) {
            int runs = search.failed(i) + search.passed(i);
            String counts =
                    runs == 0 ? "not run" : "failed in " + search.failed(i) + " of " + Formats.count(runs, "run");
            lines.add(binaries.get(i)
                    + " ".repeat(width + 2 - binaries.get(i).length())
                    + (search.skipped(i) ? "skipped, because its runs were inconclusive" : counts));
        }
        lines.add("");
        OptionalInt bad = search.oldestBad();
        boolean found = search.next().isEmpty() && bad.orElse(0) > 0 && search.oldestSuspect() == bad.getAsInt();
        lines.add(conclusion());
        bad.ifPresent(version ->
                lines.add("repeat  " + CommandLine.schism(process.userArguments(arguments(binaries.get(version))))));
        return new Result(found, lines);
    }

    private String conclusion() {
        String ended =
                "The search " + (stopped ? "was stopped" : "ran out of time") + "; run the same command to resume it.";
        if (search.oldestBad().isEmpty()) {
            return search.next().isPresent()
                    ? ended
                    : "The failure was not reproduced on " + binaries.get(binaries.size() - 1)
                            + ". List a version that has it last, or shrink the run so that it fails more often.";
        }
        int bad = search.oldestBad().getAsInt();
        if (bad == 0) {
            return "The oldest version, " + binaries.get(0) + ", already has the failure. Add older versions.";
        }
        // Round down, so that the confidence is never overstated.
        String confidence = " (" + (int) (100 * search.confidence()) + " % confidence).";
        if (search.oldestSuspect() < bad) {
            return "The first bad version is one of "
                    + String.join(", ", binaries.subList(search.oldestSuspect(), bad + 1)) + confidence
                    + (search.next().isPresent() ? " " + ended : "");
        }
        return search.next().isPresent()
                ? "So far, the first bad version is " + binaries.get(bad) + confidence + " " + ended
                : "The first bad version is " + binaries.get(bad) + confidence;
    }

    private List<String> arguments(String binary) {
        return setup.with("binary", binary).arguments(planFile());
    }

    private Path planFile() {
        return directory.resolve("plan.jsonl");
    }

    private Path logFile() {
        return directory.resolve("trials.jsonl");
    }
}
