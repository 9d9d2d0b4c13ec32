package io.schism.nightly.internal.triage;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.TrialSeries;
import io.schism.nightly.internal.replay.KnownBugReplay;
import io.schism.nightly.internal.replay.RunReproducer;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Plays the reproducer of each entry that accepts a failure, once per target. If it passes, the build no longer has
 * that bug, so the entry lapses: what it accepted is another bug. Only {@link #stop} is thread-safe.
 */
final class EntryCanaries {
    /** A rate from another machine can be too optimistic, so even the most reliable reproducer must pass this often. */
    private static final int MIN_PASSES = 5;

    /** The time that a trial may take besides its load. */
    private static final Duration TRIAL_OVERHEAD = Duration.ofSeconds(15);

    private final BooleanSupplier hasTime;
    private final Consumer<String> progress;
    private final Map<List<String>, Optional<ReferenceEvidence>> results = new HashMap<>();
    private Duration allowance;
    private volatile Runnable stopTrial = () -> {};

    /**
     * Creates the canaries of one campaign.
     *
     * @param allowance the time that all trials together may take
     * @param hasTime whether the campaign can start another trial
     */
    EntryCanaries(Duration allowance, BooleanSupplier hasTime, Consumer<String> progress) {
        this.allowance = allowance;
        this.hasTime = hasTime;
        this.progress = progress;
    }

    /**
     * Returns the evidence that ends an entry on a target; empty if the entry stays.
     *
     * @param bug an entry, whose reproducer is not trusted to name programs or hosts unless it is {@code shipped}
     * @param options their overrides select the build of the target
     */
    Optional<ReferenceEvidence> lapse(String target, KnownBug bug, boolean shipped, Replayer.Options options) {
        return results.computeIfAbsent(List.of(target, bug.id()), first -> {
            try {
                if (bug.reproducer().isPresent()) {
                    return playTest(bug, shipped, options);
                }
                return shipped && bug.reproducerFile().isPresent()
                        ? playSchedule(bug, options)
                        : stays(bug, "there is no reproducer to check that");
            } catch (EnvironmentException | RunStoreException | InputException e) {
                return stays(bug, "its reproducer could not run: " + e.getMessage());
            }
        });
    }

    /** Lock-step is deterministic, so one pass decides. */
    private Optional<ReferenceEvidence> playSchedule(KnownBug bug, Replayer.Options options) {
        Replayer.Recording schedule =
                Replayer.open(Path.of(TestSpec.BUILTIN + bug.id()), options.withOverrides(TestSpec.EMPTY));
        return play(bug, schedule, 1, TRIAL_OVERHEAD, options);
    }

    private Optional<ReferenceEvidence> playTest(KnownBug bug, boolean shipped, Replayer.Options options) {
        RunReproducer test =
                RunReproducer.untrusted(bug.reproducer().orElseThrow().without(TestKey.BINARY));
        if (test.test().isScripted()) {
            return stays(bug, "its reproducer is not a real-time test");
        }
        if (!shipped) {
            test.validate(options);
        }
        Replayer.Recording recording =
                new KnownBugReplay(bug.with("reproducer", test.test().toMap()), options);
        return play(
                bug,
                recording,
                Math.max(MIN_PASSES, bug.attempts()),
                test.timeLimit().plus(TRIAL_OVERHEAD),
                options);
    }

    private Optional<ReferenceEvidence> play(
            KnownBug bug, Replayer.Recording recording, int passes, Duration cost, Replayer.Options options) {
        String runs = Formats.count(passes, "run");
        if (cost.multipliedBy(passes).compareTo(allowance) > 0) {
            return stays(bug, "the budget is too short for " + runs + " of its reproducer");
        }

        progress.accept("playing the reproducer of " + bug.id() + ", to see whether this build still has that bug");
        stopTrial = recording::stop;
        TrialSeries<Replayer.Trial> series = new TrialSeries<>(
                number -> spend(cost)
                        ? Optional.of(recording.play(options.overrides().find(TestKey.BINARY)))
                        : Optional.empty(),
                Replayer.Trial::finding,
                TrialSeries.MAX_INCONCLUSIVE);
        series.playUntil(tally -> tally.failed() > 0 || tally.passed() == passes);
        if (series.tally().failed() > 0) {
            return stays(bug, "its reproducer still fails");
        }
        if (series.tally().passed() < passes) {
            return stays(bug, "too few runs of its reproducer were conclusive to check that");
        }
        String evidence = "the entry has lapsed: its reproducer passed in " + runs + ", so this is another bug";
        progress.accept(bug.id() + ": " + evidence);
        return Optional.of(new ReferenceEvidence.Regression(evidence));
    }

    /** Takes the time of a trial from the allowance, and returns whether the trial may start. */
    private boolean spend(Duration cost) {
        allowance = allowance.minus(cost);
        return !allowance.isNegative() && hasTime.getAsBoolean();
    }

    private Optional<ReferenceEvidence> stays(KnownBug bug, String why) {
        progress.accept("assuming that this build still has " + bug.id() + ": " + why);
        return Optional.empty();
    }

    /** Ends the current trial early. */
    void stop() {
        stopTrial.run();
    }
}
