package io.schism.cli;

import io.schism.checkers.Verdict;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Recording;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.results.Assessment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Plays a recording on one build, or alternately on an old and a new one, so that both meet the same conditions on the
 * machine. Call {@link #run} once. {@link #stop} is thread-safe.
 */
final class ReplaySeries {
    /** The probability above which the difference between two builds may be chance. */
    private static final double SIGNIFICANCE = 0.05;

    private static final int MAX_INCONCLUSIVE_IN_A_ROW = 3;

    private final Recording recording;
    private final Build tested;
    private final Optional<Build> old;
    private final int times;
    private final boolean untilFailure;
    private volatile boolean stopped;

    /** The outcome of all replays, as lines for the console and as the members of a JSON object. */
    record Result(Verdict verdict, List<String> lines, Map<String, Object> json) {}

    /** Prepares {@code times} conclusive replays on {@code binary}, and as many on {@code against}. */
    ReplaySeries(Recording recording, Optional<String> binary, Optional<String> against, int times) {
        this(recording, binary, against, times, false);
    }

    private ReplaySeries(
            Recording recording, Optional<String> binary, Optional<String> against, int times, boolean untilFailure) {
        this.untilFailure = untilFailure;
        this.recording = recording;
        this.tested = new Build(against.isPresent() ? "new" : "run", binary);
        this.old = against.map(program -> new Build("old", against));
        this.times = times;
    }

    /** Prepares to replay until the failure shows, within the recording's {@linkplain Recording#attempts attempts}. */
    static ReplaySeries untilFailure(Recording recording, Optional<String> binary) {
        return new ReplaySeries(recording, binary, Optional.empty(), recording.attempts(), true);
    }

    /** The trials of one build. */
    private final class Build {
        private final String label;
        private final Optional<String> binary;
        private final List<Trial> trials = new ArrayList<>();
        private int inconclusiveInARow;

        Build(String label, Optional<String> binary) {
            this.label = label;
            this.binary = binary;
        }

        void playIfNeeded(Consumer<String> progress) {
            if (needsTrial()) {
                long start = System.nanoTime();
                Trial trial = recording.play(binary);
                trials.add(trial);
                inconclusiveInARow = trial.finding() == Finding.INCONCLUSIVE ? inconclusiveInARow + 1 : 0;
                progress.accept("%s %2d %4d s  %s"
                        .formatted(
                                label,
                                trials.size(),
                                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start),
                                trial.describe()));
            }
        }

        boolean needsTrial() {
            return !stopped && !complete() && inconclusiveInARow < Math.min(times, MAX_INCONCLUSIVE_IN_A_ROW);
        }

        private boolean complete() {
            return conclusive() == times || (untilFailure && failed() > 0);
        }

        long failed() {
            return trials.stream()
                    .filter(trial -> trial.finding() == Finding.FAILED)
                    .count();
        }

        long conclusive() {
            return trials.stream()
                    .filter(trial -> trial.finding() != Finding.INCONCLUSIVE)
                    .count();
        }

        /** Returns why too few trials were conclusive; empty if enough were. */
        Optional<String> shortfall() {
            if (complete()) {
                return Optional.empty();
            }
            return Optional.of(
                    stopped
                            ? "the replay was stopped"
                            : trials.get(trials.size() - 1).reason());
        }

        String rate() {
            return failed() + " of " + conclusive();
        }

        Map<String, Object> counts() {
            Map<String, Object> counts = new LinkedHashMap<>();
            counts.put("replays", trials.size());
            counts.put("conclusive", conclusive());
            counts.put("failed", failed());
            counts.put(
                    "diverged",
                    trials.stream()
                            .filter(trial -> trial.divergence().isPresent())
                            .count());
            return counts;
        }
    }

    /** Ends the current trial, and starts no other. */
    void stop() {
        stopped = true;
        recording.stop();
    }

    /**
     * Plays the trials. One that is inconclusive is repeated, and a failure on a single build is followed by its control.
     *
     * @param progress receives a line per trial
     * @throws IllegalArgumentException if a binary, a setting or an option is rejected
     */
    Result run(Consumer<String> progress) {
        while (tested.needsTrial() || old.filter(Build::needsTrial).isPresent()) {
            old.ifPresent(build -> build.playIfNeeded(progress));
            tested.playIfNeeded(progress);
        }
        // Show a violation, preferably the recorded one, or else what kept the replays from a conclusion.
        Optional<Trial> shown = tested.trials.stream()
                .filter(trial -> trial.verdict() == Verdict.INVALID
                        || trial.finding() != Finding.INCONCLUSIVE
                        || tested.shortfall().isPresent())
                .max(Comparator.comparing(Trial::verdict).thenComparing(trial -> trial.finding() == Finding.FAILED));
        Assessment.Result outcome = shown.filter(trial -> trial.verdict() == Verdict.INVALID)
                .map(trial -> new Assessment.Result(Verdict.INVALID, trial.reason()))
                .or(() -> tested.shortfall().map(reason -> new Assessment.Result(Verdict.UNKNOWN, reason)))
                .or(() -> old.map(this::compare))
                .orElseGet(() -> new Assessment.Result(
                        shown.orElseThrow().verdict(), shown.orElseThrow().reason()));
        List<String> lines = lines(shown, outcome);
        Map<String, Object> json = json(shown, outcome);
        if (old.isEmpty() && tested.failed() > 0 && !stopped) {
            recording.playControl(tested.binary).ifPresent(control -> {
                lines.add("control " + control.describe());
                json.put("control", control.verdict());
            });
        }
        return new Result(outcome.verdict(), lines, json);
    }

    /** Assesses a new build that had no violation, or only accepted ones. */
    private Assessment.Result compare(Build before) {
        if (tested.failed() > 0) {
            return new Assessment.Result(
                    Verdict.INVALID, "the new build still has the failure, although the baseline accepts it");
        }
        Optional<String> doubt = before.shortfall().map(reason -> "on the old build, " + reason);
        if (doubt.isEmpty() && before.failed() == 0) {
            doubt = Optional.of("the old build did not fail either; pass a build that has the bug to --against");
        } else if (doubt.isEmpty() && !recording.lockStep() && chance(before.failed()) > SIGNIFICANCE) {
            doubt = Optional.of(
                    "the old build failed so rarely that the new one may have passed by chance; increase --repeat");
        }
        return doubt.map(reason -> new Assessment.Result(Verdict.UNKNOWN, reason))
                .orElse(new Assessment.Result(Verdict.VALID, "only the old build fails"));
    }

    /** Returns the probability that all failures fall to the old build if the builds are alike (Fisher's exact test). */
    private double chance(long failures) {
        double numerator = 1;
        double denominator = 1;
        // Each factor is at most a half, so five of them are below the significance level.
        for (long i = 0; i < Math.min(failures, 5); i++) {
            numerator *= times - i;
            denominator *= 2L * times - i;
        }
        return numerator / denominator;
    }

    private List<String> lines(Optional<Trial> shown, Assessment.Result outcome) {
        List<String> lines = new ArrayList<>();
        if (old.isEmpty() || outcome.verdict() == Verdict.INVALID) {
            shown.ifPresent(trial -> lines.addAll(trial.summary()));
        }
        if (old.isPresent() || times > 1 || shown.isEmpty()) {
            lines.add("");
            lines.add(outcome.verdict().id().toUpperCase(Locale.ROOT) + "  " + outcome.reason());
            lines.add(old.map(before -> "old " + before.rate() + ", new " + tested.rate())
                    .orElse(tested.rate() + " failed"));
        }
        return lines;
    }

    private Map<String, Object> json(Optional<Trial> shown, Assessment.Result outcome) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", outcome.verdict());
        json.put("reason", outcome.reason());
        json.putAll(tested.counts());
        old.ifPresent(before -> json.put("against", before.counts()));
        shown.ifPresent(trial -> {
            trial.directory().ifPresent(directory -> json.put("directory", directory.toString()));
            trial.divergence().ifPresent(divergence -> json.put("divergence", divergence));
            json.putAll(trial.details());
        });
        return json;
    }
}
