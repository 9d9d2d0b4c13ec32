package io.schism.nightly.internal.replay;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Binaries;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.TrialRunner;
import io.schism.core.spi.run.TrialSeries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Replays a failing run or a reproducer on several versions of its system, to find the first version that has the
 * failure. Runs are logged, so a new search of the same recording resumes.
 *
 * <p>Call {@link #run} once. {@link #stop} is thread-safe.
 */
public final class Bisect {

    private final List<String> binaries;
    private final Path log;
    private final Consumer<String> progress;
    private final TrialRunner trials;
    private final List<TrialSeries<Replayer.Trial>> versions;

    /**
     * The result of a search.
     *
     * @param found whether the first bad version was identified
     * @param lines the runs per version and the conclusion, as plain text
     */
    public record Result(boolean found, List<String> lines) {}

    /**
     * Prepares a search.
     *
     * @param directory receives the log
     * @param binaries values of {@code --binary}, oldest first
     * @param progress receives a line for each run
     * @throws UsageException if a binary is repeated or unavailable
     */
    public Bisect(
            Plugins plugins,
            Replayer.Recording recording,
            Path directory,
            List<String> binaries,
            Duration budget,
            Consumer<String> progress) {

        if (binaries.size() < 2 || Set.copyOf(binaries).size() < binaries.size()) {
            throw new UsageException(
                    "--binaries needs at least two different versions, oldest first, such as 3.5,3.6,3.7");
        }
        binaries.forEach(binary -> requireAvailable(plugins.system(recording.system()), binary));
        this.binaries = List.copyOf(binaries);
        this.log = directory.resolve("trials.jsonl");
        this.progress = progress;
        this.trials = new TrialRunner(progress, Optional.of(budget), Optional.of(log));
        this.versions = binaries.stream()
                .map(binary -> trials.series(binary, binary, recording, Optional.of(binary)))
                .toList();
    }

    private static void requireAvailable(DatabaseProvider system, String binary) {
        try {
            Binaries.of(system).unsupportedReason(binary).ifPresent(reason -> {
                throw new UsageException(reason);
            });
            var _ = system.create(SystemOptions.local(Map.of(), Optional.of(binary)));
        } catch (InputException | EnvironmentException e) {
            throw new UsageException("--binaries (" + binary + "): " + e.getMessage(), e);
        }
    }

    /** Searches until the first bad version is known with enough confidence, or the budget is spent. */
    public Result run() {
        int logged = versions.stream()
                .mapToInt(version -> version.tally().conclusive())
                .sum();
        progress.accept("searching " + Formats.count(binaries.size(), "version")
                + (logged == 0 ? "" : "; reusing " + Formats.count(logged, "run") + " from " + log));
        while (true) {
            NoisyBisection search =
                    new NoisyBisection(versions.stream().map(TrialSeries::tally).toList());
            if (search.next().isEmpty()
                    || !versions.get(search.next().getAsInt()).playOnce()) {
                return result(search);
            }
        }
    }

    /** Stops the current run and the search. */
    public void stop() {
        trials.stop();
    }

    private Result result(NoisyBisection search) {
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
        lines.add(conclusion(search));

        return new Result(found, lines);
    }

    private String conclusion(NoisyBisection search) {
        String ended = "The search " + (trials.stopped() ? "was stopped" : "ran out of time")
                + "; run the same command to resume it.";
        if (search.oldestBad().isEmpty()) {
            return search.next().isPresent()
                    ? ended
                    : "The failure was not reproduced on " + binaries.getLast()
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
}
