package io.schism.results.spi.verdict;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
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

    /**
     * No other build is compared, and trials of the same build say which settings the failure needs.
     *
     * @param counts whether it counts unless the trials excuse it, as harm to a client does
     * @param settings those that it needs; empty if the outcome names none
     * @param symptom the anomaly that the trials have sought, which may be an earlier one with the same cause
     * @param with the trials with those settings, or else with all
     * @param without the trials that lacked one of them
     */
    record OfSettings(
            Outcome outcome, boolean counts, List<Setting> settings, String symptom, Trials with, Trials without)
            implements ReferenceEvidence {
        /** How the trials have ended. */
        public enum Outcome {
            UNTRIED,
            OUT_OF_TIME,
            INCONCLUSIVE,

            /** The failure did not recur often enough to tell. */
            TOO_RARE,

            /** It needs none of the settings that a trial can do without. */
            NEEDS_NONE,

            /** It needs settings of the user. */
            NEEDS_OWN,

            /** It needs settings that only Schism has added. */
            NEEDS_VARIED;

            /** Returns the name in files. */
            public String id() {
                return name().toLowerCase(Locale.ROOT).replace('_', '-');
            }
        }

        /**
         * A setting as its author wrote it.
         *
         * @param file empty if it is in none
         */
        public record Setting(String spelling, String file) {}

        public OfSettings {
            settings = List.copyOf(settings);
        }

        /** Returns the evidence before any trial. */
        public static OfSettings untried(boolean counts) {
            return new OfSettings(Outcome.UNTRIED, counts, List.of(), "", Trials.NONE, Trials.NONE);
        }

        /** Returns a copy for trials that could not be played. */
        public OfSettings inconclusive() {
            return new OfSettings(Outcome.INCONCLUSIVE, counts, List.of(), symptom, with, without);
        }

        /** Returns the same trials for another failure. */
        public OfSettings withCounts(boolean other) {
            return new OfSettings(outcome, other, settings, symptom, with, without);
        }

        /** Returns whether the trials have not come to an end. */
        public boolean isOpen() {
            return outcome == Outcome.UNTRIED || outcome == Outcome.OUT_OF_TIME || outcome == Outcome.INCONCLUSIVE;
        }

        /** Returns text such as {@code ETCD_UNSAFE_NO_FSYNC=true (etcd.env)}. */
        public String describeSettings() {
            return settings.stream()
                    .map(each -> each.spelling + (each.file.isEmpty() ? "" : " (" + each.file + ")"))
                    .collect(Collectors.joining(" and "));
        }

        @Override
        public String describe() {
            String rates = symptom + " recurred in " + with.describe() + " trials with " + describeSettings()
                    + ", and in " + without.describe() + " without";
            return switch (outcome) {
                case UNTRIED -> "not yet tried with fewer settings";
                case OUT_OF_TIME -> "the time ran out before trials showed whether it needs a setting";
                case INCONCLUSIVE -> "the trials were inconclusive, so it is unknown whether it needs a setting";
                case TOO_RARE ->
                    "it recurred in " + with.describe() + " trials, too rarely to tell whether it needs a setting";
                case NEEDS_NONE ->
                    "it recurred in " + without.describe() + " trials with fewer settings; those that differ among the"
                            + " members, and names, paths and TLS, stayed and may still cause it";
                case NEEDS_OWN -> rates;
                case NEEDS_VARIED -> "it needs a setting that only Schism uses: " + rates;
            };
        }
    }

    /**
     * The failure followed the loss of a data directory that the user's deployment does not keep. Any component is empty
     * if it is unknown.
     *
     * @param reason what the deployment declares, as a clause such as {@code it is on tmpfs}
     * @param hint how to keep the directory, in the imperative
     * @param file the name of the file that declares it
     */
    record NotKept(String directory, String reason, String hint, String file) implements ReferenceEvidence {
        @Override
        public String describe() {
            return "the data directory " + (directory.isEmpty() ? "" : directory + " ") + "is not kept"
                    + (reason.isEmpty() ? "" : ": " + reason) + (file.isEmpty() ? "" : " (" + file + ")");
        }
    }

    /** The reference is the tested build itself, with the same settings. A campaign lets only harmless failures pass so. */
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
