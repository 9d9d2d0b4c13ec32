package io.schism.harness.lessons;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
        /** The run was inconclusive and may be retried. */
        INCONCLUSIVE
    }

    /**
     * A run on real servers.
     *
     * @param arguments the arguments of {@code ./schism test}, without the seed and the run directory
     * @param requiredEvent the event that must occur for a valid run to be conclusive
     */
    record ClusterRun(String arguments, RequiredEvent requiredEvent, Outcome expected) implements Experiment {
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
     * A deterministic simulation of a cluster led by n1, in which links are cut permanently after one second.
     *
     * @param preVote whether nodes use pre-vote
     * @param electionTimeout the maximum election timeout
     * @param cut the directed links that drop all messages, such as {@code 1>3} for n1 to n3
     */
    record Simulated(int nodes, boolean preVote, Duration electionTimeout, List<String> cut, Outcome expected)
            implements Experiment {
        public Simulated {
            cut = List.copyOf(cut);
        }

        /**
         * Returns a simulation of a partition between two sides, given as node numbers such as {@code 12} and
         * {@code 345}.
         */
        static Simulated split(String side, String other, Outcome expected) {
            List<String> cut = new ArrayList<>();
            for (String one : side.split("")) {
                for (String two : other.split("")) {
                    cut.add(one + ">" + two);
                    cut.add(two + ">" + one);
                }
            }
            return new Simulated(side.length() + other.length(), true, Duration.ofSeconds(1), cut, expected);
        }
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
