package io.schism.learn.internal.lessons;

import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
        /** The leader does not change, and clients are unaffected. */
        SAME_LEADER,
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
     * @param arguments the arguments of {@code ./schism test}, without the seed and the run directory
     * @param requiredEvent the event that must occur for a valid run to be conclusive
     */
    record ClusterRun(String arguments, RequiredEvent requiredEvent, Outcome expected) implements Experiment {
        /** Approximate time for startup, shutdown and checking on two cores, in seconds. */
        private static final int OVERHEAD_SECONDS = 14;

        private static final Pattern TIME_LIMIT = Pattern.compile("--time-limit (\\d{1,6})s");
        private static final Pattern CLUSTER_OPTION = Pattern.compile("--(system|nodes|set) \\S+");

        /** Returns the approximate duration of the run. */
        public long expectedSeconds() {
            Matcher limit = TIME_LIMIT.matcher(arguments);
            return (limit.find() ? Long.parseLong(limit.group(1)) : 0) + OVERHEAD_SECONDS;
        }

        /** Returns the command that starts the same cluster, to break it by hand. */
        String playCommand() {
            return CLUSTER_OPTION
                    .matcher(arguments)
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.joining(" ", "./schism play ", ""));
        }

        /** Returns the value of {@code --system}, which the arguments must include. */
        String system() {
            List<String> words = List.of(arguments.split(" "));
            return words.get(words.indexOf("--system") + 1);
        }
    }

    /**
     * A schedule, played in lock-step.
     *
     * @param name the name of its file
     * @param schedule the text of that file
     */
    record Stepped(String name, String schedule, Outcome expected) implements Experiment {
        /** Returns the command that plays it, and lets the learner choose other steps. */
        public String command() {
            return "./schism play --lock-step " + name;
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
