package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import io.schism.core.spi.run.Replayer;
import io.schism.core.spi.run.TrialSeries;
import io.schism.results.spi.report.CommandLine;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/** An experiment that a lesson runs to answer a question. Immutable. */
public sealed interface Experiment {
    /**
     * Returns the outcome that this experiment should have. If the actual outcome differs, the lesson tells the
     * learner.
     */
    ExperimentOutcome expected();

    /** Returns the command with which a learner runs it; empty if there is none. */
    default String command() {
        return "";
    }

    /** Returns the text of each file that its command needs, by name. */
    default Map<String, String> files() {
        return Map.of();
    }

    /** Returns what to draw of its recording; empty if the viewer shows that as it is. */
    default Optional<Storyboard> story(Recordings.Recorded recorded, String language) {
        return Optional.empty();
    }

    /** The outcome of an experiment. */
    enum ExperimentOutcome {
        /** No guarantee was violated. */
        VALID,
        /** A guarantee was violated. */
        INVALID,
        /** The run was inconclusive and may be retried. */
        INCONCLUSIVE;

        /** Returns the key of the sentence that announces this outcome. */
        String key() {
            return "outcome." + id();
        }

        /** Returns its name in the file of a lesson. */
        String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A run on real servers.
     *
     * @param test the test, without the seed and the run directory
     * @param arguments the arguments of {@code schism test} that run it
     * @param requiredEvent the event that must occur for a valid run to be conclusive
     */
    record ClusterRun(TestSpec test, List<String> arguments, RequiredEvent requiredEvent, ExperimentOutcome expected)
            implements Experiment {
        /** Approximate time for startup, shutdown and checking on two cores, in seconds. */
        private static final int OVERHEAD_SECONDS = 14;

        /** The keys that {@code schism play} also takes. */
        private static final Set<TestKey<?>> PLAYABLE = Set.of(TestKey.SYSTEM, TestKey.NODES, TestKey.SET);

        @Override
        public String command() {
            return "./schism test " + CommandLine.of(arguments);
        }

        /**
         * Runs it until it has the expected outcome or the attempts run out, and returns the last result. An
         * unexpectedly invalid run is never retried, because that could hide a violation.
         */
        LessonResult observe(IntFunction<LessonResult> attempt) {
            TrialSeries<LessonResult> series = new TrialSeries<>(
                    number -> Optional.of(attempt.apply(number)), this::finding, Playthrough.MAX_ATTEMPTS);
            series.playUntil(tally -> tally.conclusive() > 0);
            return series.last();
        }

        private Replayer.Finding finding(LessonResult result) {
            if (result.outcome() == ExperimentOutcome.INVALID) {
                return Replayer.Finding.FAILED;
            }
            return result.outcome() == expected ? Replayer.Finding.PASSED : Replayer.Finding.INCONCLUSIVE;
        }

        /** Returns the approximate duration of the run. */
        public long expectedSeconds() {
            return test.get(TestKey.TIME_LIMIT).toSeconds() + OVERHEAD_SECONDS;
        }

        /** Returns the command that starts the same cluster, to break it by hand. */
        String playCommand() {
            return "./schism play "
                    + String.join(" ", test.only(PLAYABLE::contains).arguments());
        }

        /** Returns the system, which the test must name. */
        String system() {
            return test.get(TestKey.SYSTEM);
        }
    }

    /**
     * A schedule, played in lock-step.
     *
     * @param name the name of its file
     * @param schedule the text of that file
     */
    record Stepped(String name, String schedule, ExperimentOutcome expected) implements Experiment {
        /** Returns the command that plays it, and lets the learner choose other steps. */
        @Override
        public String command() {
            return "./schism play --lock-step " + name;
        }

        @Override
        public Map<String, String> files() {
            return Map.of(name, schedule);
        }

        @Override
        public Optional<Storyboard> story(Recordings.Recorded recorded, String language) {
            return Optional.of(storyboard(recorded, language));
        }

        /** Returns what to draw, or throws a {@link UsageException} that names the file and the line. */
        Storyboard storyboard(Recordings.Recorded recorded, String language) {
            try {
                return Storyboard.of(Commentary.of(schedule, language), recorded);
            } catch (UsageException e) {
                throw new UsageException(name + ": " + e.getMessage(), e);
            }
        }
    }

    /** An event whose occurrence shows that a run exercised the behavior that the lesson is about. */
    enum RequiredEvent {
        /** The verification of every injected fault. No other event is required. */
        FAULTS,
        /** A leader was elected while a fault was active. */
        NEW_LEADER
    }

    /**
     * A hand-written history of one register with initial value 0, checked by the same checker as real runs.
     *
     * @param requests each {@code CLIENT write VALUE FROM-TO} or {@code CLIENT read VALUE FROM-TO}
     */
    record HandWritten(List<String> requests, ExperimentOutcome expected) implements Experiment {
        public HandWritten {
            requests = List.copyOf(requests);
        }
    }
}
