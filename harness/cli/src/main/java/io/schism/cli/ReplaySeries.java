package io.schism.cli;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.verdict.Judge;
import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.Replayer.Recording;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.core.spi.run.Tally;
import io.schism.core.spi.run.TrialRunner;
import io.schism.core.spi.run.TrialSeries;
import io.schism.results.spi.report.SideBySideCard;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.verdict.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Plays a recording on one build, or alternately on an old and a new one, so that both meet the same conditions on the
 * machine. Call {@link #run} once. {@link #stop} is thread-safe.
 */
final class ReplaySeries {
    /** The conclusive trials per build after which a fix remains unproven. */
    private static final int MAX_TRIALS = 30;

    private final Recording recording;
    private final Optional<String> binary;
    private final Optional<String> against;
    private final TrialRunner trials;
    private final TrialSeries<Trial> tested;
    private final Optional<TrialSeries<Trial>> old;
    private final int times;
    private final boolean untilFailure;

    /** Why the series fails, and why it is in doubt. The first reason of each kind is shown. */
    private final List<String> failures = new ArrayList<>();

    private final List<String> doubts = new ArrayList<>();

    /** The verdict of all replays, with the lines for the console and the members of a JSON object. */
    record Output(Verdict verdict, List<String> lines, Map<String, Object> json) {}

    private record Conclusion(Verdict verdict, String reason) {
        String headline() {
            return verdict.name() + "  " + reason;
        }
    }

    /**
     * Prepares the replays.
     *
     * @param repeat the number of conclusive replays per build; empty to replay until the failure shows, within the
     *     recording's {@linkplain Recording#attempts attempts}
     * @param progress receives a line per trial
     */
    ReplaySeries(
            Recording recording,
            Optional<String> binary,
            Optional<String> against,
            Optional<Integer> repeat,
            Consumer<String> progress) {
        this.recording = recording;
        this.binary = binary;
        this.against = against;
        this.trials = new TrialRunner(progress, Optional.empty(), Optional.empty());
        this.tested = trials.series("new", against.isPresent() ? "new" : "run", recording, binary);
        this.old = against.map(program -> trials.series("old", "old", recording, against));
        this.times = repeat.orElse(recording.attempts());
        this.untilFailure = repeat.isEmpty();
    }

    private boolean isComplete(Tally tally) {
        return tally.conclusive() >= times || (untilFailure && tally.failed() > 0);
    }

    /** Returns why too few trials were conclusive; empty if enough were. */
    private Optional<String> shortfall(TrialSeries<Trial> build) {
        return isComplete(build.tally())
                ? Optional.empty()
                : Optional.of(
                        trials.stopped()
                                ? "the replay was stopped"
                                : build.last().reason());
    }

    private static String rate(TrialSeries<Trial> build) {
        return build.tally().failed() + " of " + build.tally().conclusive();
    }

    private static Map<String, Object> counts(TrialSeries<Trial> build) {
        Map<String, Object> counts = new LinkedHashMap<>();
        counts.put("replays", build.trials().size());
        counts.put("conclusive", build.tally().conclusive());
        counts.put("failed", build.tally().failed());
        counts.put(
                "diverged",
                build.trials().stream()
                        .filter(trial -> trial.divergence().isPresent())
                        .count());
        return counts;
    }

    /** Ends the current trial, and starts no other. */
    void stop() {
        trials.stop();
    }

    /**
     * Plays the trials. One that is inconclusive is repeated, and a failure on a single build is followed by its
     * control.
     *
     * @throws UsageException if a binary, a setting or an option is rejected
     */
    Output run() {
        if (against.isPresent() && recording.showsDifference()) {
            Result compared = compareResponses().orElseThrow();
            Conclusion outcome = new Conclusion(compared.verdict(), compared.reason());
            return new Output(outcome.verdict, lines(Optional.empty(), outcome), json(Optional.empty(), outcome));
        }
        TrialSeries.alternate(
                Stream.concat(old.stream(), Stream.of(tested)).toList(),
                tally -> isComplete(tally) || tally.inconclusiveInARow() >= times);
        old.ifPresent(this::gatherEvidence);
        // Show a violation, preferably the recorded one, or else what kept the replays from a conclusion.
        Optional<Trial> shown = tested.trials().stream()
                .filter(trial -> trial.verdict() == Verdict.INVALID
                        || trial.finding() != Replayer.Finding.INCONCLUSIVE
                        || shortfall(tested).isPresent())
                .max(Comparator.comparing(Trial::verdict)
                        .thenComparing(trial -> trial.finding() == Replayer.Finding.FAILED));
        shown.filter(trial -> trial.verdict() == Verdict.INVALID)
                .map(Trial::reason)
                .ifPresent(failures::add);
        shortfall(tested).ifPresent(doubts::add);
        if (failures.isEmpty() && doubts.isEmpty()) {
            old.ifPresentOrElse(
                    this::compare,
                    () -> shown.filter(trial -> trial.verdict() == Verdict.UNKNOWN)
                            .ifPresent(trial -> doubts.add(trial.reason())));
        }
        Conclusion outcome = conclude(
                old.isPresent()
                        ? "only the old build fails"
                        : shown.map(Trial::reason).orElse(""));
        Optional<Trial> control = old.isEmpty() && tested.tally().failed() > 0 && !trials.stopped()
                ? recording.playControl(binary)
                : Optional.empty();
        List<String> lines = lines(shown, outcome);
        control.ifPresent(trial -> lines.add("control " + trial.describe()));
        if (control.filter(trial -> trial.verdict() == Verdict.INVALID).isPresent()) {
            failures.addFirst("the control run has a violation too, so this replay does not show the bug's cause");
            outcome = conclude("");
            lines.addAll(List.of("", outcome.headline()));
        }
        Map<String, Object> json = json(shown, outcome);
        control.ifPresent(trial -> json.put("control", trial.verdict()));
        return new Output(outcome.verdict, lines, json);
    }

    private Conclusion conclude(String ifValid) {
        return new Conclusion(
                Judge.verdict(!failures.isEmpty(), !doubts.isEmpty()),
                Stream.concat(failures.stream(), doubts.stream()).findFirst().orElse(ifValid));
    }

    /** Records why a new build that had no violation, or only accepted ones, is not proven to fix the old one. */
    private void compare(TrialSeries<Trial> before) {
        if (tested.tally().failed() > 0) {
            failures.add("the new build still has the failure, although the baseline accepts it");
        } else if (!isComplete(before.tally())) {
            doubts.add("on the old build, " + shortfall(before).orElseThrow());
        } else if (before.tally().failed() == 0) {
            compareResponses()
                    .filter(compared -> compared.verdict() == Verdict.INVALID)
                    .map(Result::reason)
                    .ifPresent(failures::add);
            doubts.add(
                    "the old build did not fail either, so no fix is proven; to prove one, pass a build that has the bug to --against");
        } else if (statusIfReverted(before) != Status.NEW) {
            doubts.add("the old build failed so rarely that the new one may have passed by chance; increase --repeat");
        }
    }

    private Optional<Result> compareResponses() {
        return against.flatMap(reference -> recording.compareResponses(binary, reference));
    }

    /** Returns the status that the failure would have if the change were reverted. A fix is proven if that is new. */
    private Status statusIfReverted(TrialSeries<Trial> before) {
        return recording.status(before.tally(), tested.tally());
    }

    /** Plays further rounds while only the old build has failed, but too rarely to prove the fix. */
    private void gatherEvidence(TrialSeries<Trial> before) {
        for (int rounds = times; rounds < MAX_TRIALS && mayProveFix(before, rounds); rounds++) {
            int wanted = rounds + 1;
            TrialSeries.alternate(List.of(before, tested), tally -> tally.conclusive() == wanted);
        }
    }

    private boolean mayProveFix(TrialSeries<Trial> before, int rounds) {
        return before.tally().conclusive() == rounds
                && before.tally().failed() > 0
                && tested.tally().passed() == rounds
                && tested.trials().stream().noneMatch(trial -> trial.verdict() == Verdict.INVALID)
                && statusIfReverted(before) == Status.UNDECIDED;
    }

    private List<String> lines(Optional<Trial> shown, Conclusion outcome) {
        List<String> lines = new ArrayList<>();
        if (old.isEmpty() || outcome.verdict() == Verdict.INVALID) {
            shown.ifPresent(trial -> lines.addAll(trial.summary()));
        }
        against.filter(program -> !trials.stopped()).ifPresent(program -> lines.addAll(sideBySide(program)));
        if (old.isPresent() || times > 1 || shown.isEmpty()) {
            lines.add("");
            lines.add(outcome.headline());
            if (against.isEmpty() || !recording.showsDifference()) {
                lines.add(old.map(before -> "old " + rate(before) + ", new " + rate(tested))
                        .orElse(rate(tested) + " failed"));
            }
        }
        return lines;
    }

    /** Shows the reactions of both builds. The trials have decided the result, so an error here does not change it. */
    private List<String> sideBySide(String reference) {
        List<String> lines = new ArrayList<>();
        try {
            recording.compare(binary, reference).ifPresent(builds -> {
                lines.add("");
                lines.add("compare build " + binary.orElse("") + " (new)");
                lines.add("        reference " + reference + " (old)");
                lines.addAll(SideBySideCard.of(builds).lines());
            });
        } catch (IOException | InputException | EnvironmentException e) {
            lines.add("compare the builds cannot be shown side by side: " + e.getMessage());
        }
        return lines;
    }

    private Map<String, Object> json(Optional<Trial> shown, Conclusion outcome) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("verdict", outcome.verdict());
        json.put("reason", outcome.reason());
        json.putAll(counts(tested));
        old.ifPresent(before -> json.put("against", counts(before)));
        shown.ifPresent(trial -> {
            trial.directory().ifPresent(directory -> json.put("directory", directory.toString()));
            trial.divergence().ifPresent(divergence -> json.put("divergence", divergence));
            json.putAll(trial.details());
        });
        return json;
    }
}
