package io.schism.nemesis.spi.run;

import io.schism.checkers.UsageException;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.spi.Coverage;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.plan.QuietPeriods;
import io.schism.nemesis.spi.plan.TimeScale;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Decides which faults a {@link Nemesis} injects, and when: a plan, random faults, scenarios, a sweep of crash points,
 * a person at the live page, or background lag. A run has one or more sources. It calls {@link #prepare},
 * {@link #start} and {@link #missing} in this order and on one thread. It calls {@code prepare} a second time if the
 * running nodes turn out to have another election timeout, to report no leader, or to be slow.
 */
public interface FaultSource {
    /** Returns a source that makes one follower after another lag, to run beside the source that the user chose. */
    static FaultSource backgroundLag(FaultCatalog catalog) {
        return new BackgroundLag(catalog);
    }

    /**
     * Returns the controls that the faults may need. Can be called before the environment exists, and may return fewer
     * after {@link #prepare}.
     */
    Set<Control<?>> needs();

    /**
     * Fits the faults to the cluster, whose nodes need not be running.
     *
     * @return a phrase for the progress message, such as {@code with 5 faults}
     * @throws UsageException if a fault that the user named is unavailable
     */
    String prepare(Context context);

    /** Starts injecting faults in the background, until the nemesis stops. */
    void start(Nemesis nemesis, Feedback feedback);

    /**
     * Returns the first thing that the user asked for and the run did not exercise; empty if there is none. Call this
     * after the nemesis has stopped.
     */
    Optional<Missing> missing(NemesisSummary summary);

    /** Something that a run was to exercise, and has not. Its name holds nothing that varies between runs. */
    sealed interface Missing {
        /** A fault or a scenario that the user has named. */
        record Named(String name, String reason) implements Missing {}

        /** Things of which any one would have sufficed, by their plural noun. */
        record Any(String noun, String reason) implements Missing {}

        /** Returns the lack of any fault at all. */
        static Missing anyFault(String reason) {
            return new Any("faults", "no fault was injected: " + reason);
        }
    }

    /**
     * What a source knows about its run.
     *
     * @param quietPeriod the length of the {@link QuietPeriods}
     * @param directory the run directory, for files of the source
     * @param skipped receives one line for each reason why some faults are left out
     * @param warnings receives one line for anything else that weakens the faults
     */
    record Context(
            Controls controls,
            Duration timeLimit,
            Duration quietPeriod,
            long seed,
            Path directory,
            Consumer<String> skipped,
            Consumer<String> warnings) {
        /**
         * Returns how to stretch generated faults so that they outlast the election timeout, and warns if they cannot.
         *
         * @param slowness the least factor, if the run has room for it
         */
        public TimeScale timeScale(int slowness) {
            TimeScale scale = controls.cluster()
                    .electionTimeout()
                    .map(timeout -> TimeScale.of(timeout, timeLimit))
                    .orElse(TimeScale.NONE);
            scale.warning().ifPresent(warnings);
            return scale.atLeast(slowness, timeLimit);
        }
    }

    /** What the run's history shows so far. Times are relative to the start of the run. Thread-safe. */
    interface Feedback {
        /** Returns the coverage conditions that this run can detect but that have not occurred yet. May be slow. */
        Set<Coverage> missing();

        /** Returns whether {@link #missing} contains a condition, if possible without counting the others. */
        default boolean lacks(Coverage condition) {
            return missing().contains(condition);
        }

        /** Returns whether a node has responded while its data could have been stale, at or after the given time. */
        boolean nearMissSince(Duration time);

        /** Returns whether a write that was invoked at or after the given time has succeeded. */
        boolean wroteSince(Duration time);

        /** Returns the time from the last successful write to the latest attempt; zero before the first success. */
        default Duration writeOutage() {
            return Duration.ZERO;
        }

        /** Blocks while a replica is behind and applies nothing, so that the next fault does not rescue it. */
        default void awaitReplicas(BooleanSupplier cancelled) {}

        /** Returns the number of requests that have succeeded. */
        long successes();
    }
}
