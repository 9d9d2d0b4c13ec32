package io.schism.learn.internal.lessons;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** An experiment that a lesson runs to answer a question. Immutable. */
public sealed interface Experiment {
    /**
     * Returns the outcome that this experiment should have. If the actual outcome differs, the lesson tells the
     * learner.
     */
    Outcome expected();

    /** The outcome of an experiment. */
    enum Outcome {
        /** No guarantee was violated. */
        VALID,
        /** A guarantee was violated. */
        INVALID,
        /** After the fault, clients are served by a new leader. */
        NEW_LEADER,
        /** After the fault, the cluster is unavailable. */
        UNAVAILABLE,
        /** The leader does not change, and clients are unaffected. */
        SAME_LEADER,
        /** The leader changes repeatedly. */
        MANY_LEADERS,
        /** An entry has survived a change of leader. */
        KEPT,
        /** A later leader has overwritten an entry. */
        OVERWRITTEN,
        /** The run was inconclusive and may be retried. */
        INCONCLUSIVE;

        /** Returns the key of the sentence that announces this outcome. */
        String key() {
            return "outcome." + name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A run on real servers.
     *
     * @param arguments the arguments of {@code ./schism test}, without the seed and the run directory
     * @param requiredEvent the event that must occur for a valid run to be conclusive
     * @param script the steps of a {@link LessonScript}, which replace the workload and the faults; usually none
     */
    record ClusterRun(String arguments, RequiredEvent requiredEvent, Outcome expected, List<String> script)
            implements Experiment {
        /** Approximate time for startup, shutdown and checking on two cores, in seconds. */
        private static final int OVERHEAD_SECONDS = 14;

        public ClusterRun {
            script = List.copyOf(script);
        }

        /** Creates an ordinary run, without a script. */
        public ClusterRun(String arguments, RequiredEvent requiredEvent, Outcome expected) {
            this(arguments, requiredEvent, expected, List.of());
        }

        /** Returns whether a script steers the run. */
        public boolean scripted() {
            return !script.isEmpty();
        }

        /** Returns the approximate duration of a run whose workload has the given time limit. */
        public static long expectedSeconds(Duration timeLimit) {
            return timeLimit.toSeconds() + OVERHEAD_SECONDS;
        }

        /** Returns the value of {@code --system}, which the arguments must include. */
        String system() {
            List<String> words = List.of(arguments.split(" "));
            return words.get(words.indexOf("--system") + 1);
        }
    }

    /** An event whose occurrence shows that a run exercised the behavior that the lesson is about. */
    enum RequiredEvent {
        /** The verification of every injected fault. No other event is required. */
        FAULTS,
        /** A leader was elected while a fault was active. */
        NEW_LEADER,
        /** A write was rejected with a conflict. */
        CONFLICT,
        /** A request had an indeterminate outcome. */
        TIMEOUT,
        /** A client requested revisions that had already been compacted. */
        COMPACTION
    }

    /**
     * A hand-written history of one register with initial value 0, checked by the same checker as real runs.
     *
     * @param requests each {@code CLIENT write VALUE FROM-TO} or {@code CLIENT read VALUE FROM-TO}
     */
    record HandWritten(List<String> requests, Outcome expected) implements Experiment {
        public HandWritten {
            requests = List.copyOf(requests);
        }
    }
}
