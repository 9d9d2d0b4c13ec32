package io.schism.results.spi.verdict;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The evidence on whether the reference build has a failure too. Commands only gather it; the core's
 * {@code StatusRule.of} derives the {@link Status}. All implementations are immutable.
 */
public sealed interface ReferenceEvidence {
    /** Describes the evidence in one clause. */
    String describe();

    /** The failure is not compared with any reference. */
    record NoReference() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "not in the baseline";
        }
    }

    /** The reference is the tested build itself, with the same settings. */
    record SameBuild() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "nothing is changed";
        }
    }

    /** The failure was recognized as a bug that is listed for the version of the reference. */
    record KnownInReference() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "a known bug of the reference";
        }
    }

    /** An application is under test, but the failure is one of its Raft library. */
    record OfLibrary() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "a failure of the Raft library, not of the application";
        }
    }

    /**
     * An application is under test. The failure is typical of its Raft library, but a state machine can cause it too.
     */
    record Unattributed() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "probably a failure of the Raft library, but the application may have caused it";
        }
    }

    /** The reference had the same violation when it took the same steps in lock-step. */
    record Reproduced() implements ReferenceEvidence {
        @Override
        public String describe() {
            return "the reference has it too";
        }
    }

    /**
     * Both builds were given the same trials.
     *
     * @param build the trials of the tested build, without the run that revealed the failure: that run was selected
     *     because it failed, and would bias the rate
     * @param seenOnReference whether evidence outside these trials shows that the reference has the failure
     * @param ordinal the position of this comparison among those of its campaign or search, counted from 1. Later ones
     *     need more evidence to be new, which bounds the probability of any false alarm among them. Shards that count
     *     on their own multiply it by the square root of their number.
     * @param parksDiffered whether the trials parked a thread of the tested build at a place that the reference did not
     *     reach. The reference may then have the same race in a window that was not found.
     * @param decidedBy the trials of the whole campaign that decide in place of these; null if these decide
     */
    record Sampled(
            Trials build,
            Trials reference,
            boolean seenOnReference,
            int ordinal,
            boolean parksDiffered,
            @Nullable Sampled decidedBy)
            implements ReferenceEvidence {
        /** A comparison that has not begun. */
        public static final Sampled PENDING = pending(1);

        /**
         * Validates the components.
         *
         * @throws IllegalArgumentException if the ordinal is not positive
         */
        public Sampled {
            Objects.requireNonNull(build, "build");
            Objects.requireNonNull(reference, "reference");
            if (ordinal < 1) {
                throw new IllegalArgumentException("the ordinal (" + ordinal + ") must be at least 1");
            }
        }

        /** Creates the evidence of trials that decide on their own. */
        public Sampled(Trials build, Trials reference, boolean seenOnReference, int ordinal, boolean parksDiffered) {
            this(build, reference, seenOnReference, ordinal, parksDiffered, null);
        }

        /** Creates the evidence of trials whose parks, if any, were the same. */
        public Sampled(Trials build, Trials reference, boolean seenOnReference, int ordinal) {
            this(build, reference, seenOnReference, ordinal, false);
        }

        /** Returns a comparison with the given ordinal that has not begun. */
        public static Sampled pending(int ordinal) {
            return new Sampled(Trials.NONE, Trials.NONE, false, ordinal);
        }

        /** Returns the evidence after one more conclusive trial on each build. */
        public Sampled plus(boolean buildFailed, boolean referenceFailed) {
            return withTrials(build.plus(buildFailed), reference.plus(referenceFailed));
        }

        /** Returns a copy with other trials. */
        public Sampled withTrials(Trials ofBuild, Trials ofReference) {
            return new Sampled(ofBuild, ofReference, seenOnReference, ordinal, parksDiffered, decidedBy);
        }

        /** Returns a copy that other trials decide, or that decides on its own if they are null. */
        public Sampled withDecidingTrials(@Nullable Sampled others) {
            return new Sampled(build, reference, seenOnReference, ordinal, parksDiffered, others);
        }

        /** Returns the trials from which the status follows. */
        public Sampled deciding() {
            return decidedBy == null ? this : decidedBy;
        }

        /** Returns the same trials for a failure that the reference is known to have. */
        public Sampled knownOnReference() {
            return new Sampled(build, reference, true, ordinal, parksDiffered, decidedBy);
        }

        /** Returns the number of conclusive trials on both builds. */
        public long played() {
            return build.played() + reference.played();
        }

        @Override
        public String describe() {
            if (decidedBy != null) {
                return "across the campaign, " + decidedBy.describe();
            }
            if (played() == 0) {
                return "neither build has had a conclusive trial";
            }
            return "this build had it in " + build.describe() + " trials, and the reference in " + reference.describe()
                    + (seenOnReference && reference.failed() == 0 ? ", although it is known to have it" : "")
                    + (parksDiffered ? ", although its threads could not be parked at the same places" : "");
        }
    }

    /**
     * The bug is supposed to be fixed, so neither a baseline nor the reference excuses the failure.
     *
     * @param reason what says so, such as a regression file
     */
    record Regression(String reason) implements ReferenceEvidence {
        @Override
        public String describe() {
            return reason;
        }
    }
}
