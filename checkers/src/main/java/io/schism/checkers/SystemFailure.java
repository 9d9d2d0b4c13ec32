package io.schism.checkers;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * The ways in which a system fails other than by a consistency anomaly. Each makes a run invalid.
 *
 * <p>A checker reports one as ordinary {@link Evidence} of {@link #anomaly()}, or of {@link #anomaly(String)} if it
 * can distinguish failures of that kind. Summaries and reports list them apart from consistency anomalies.
 */
public enum SystemFailure {
    /** A process exited, and no fault explains it. */
    CRASH("crash", "Crash"),
    /** Threads of a node wait for each other's locks. */
    DEADLOCK("deadlock", "Deadlock"),
    /** A node logged a failed assertion or a similar programming error, and kept running. */
    INTERNAL_ERROR("internal-error", "Internal error"),
    /** A node did not start again after a fault that it must survive. */
    FAILED_RESTART("failed-restart", "Failed restart"),
    /** A node left the membership, although its removal was never requested. */
    LOST_MEMBER("lost-member", "Lost member"),
    /** A response that no state of the system permits, such as an acknowledged write without a revision. */
    IMPOSSIBLE_RESPONSE("impossible-response", "Impossible response"),
    /** The cluster, or one of its nodes, made no progress long after all faults were healed. */
    NO_PROGRESS("no-progress", "No progress");

    private final String id;
    private final String label;

    SystemFailure(String id, String label) {
        this.id = id;
        this.label = label;
    }

    /**
     * What all occurrences of one failure have in common. Immutable.
     *
     * @param error what went wrong, without values, such as {@code panic: entry _ is missing}
     * @param function where it went wrong, such as {@code store.Log.Read}; empty if that is not known
     */
    public record Signature(String error, String function) {

        private static final Pattern WITH_FUNCTION = Pattern.compile("(.*) in (\\S+\\.\\S+)");

        /** Returns the form that {@link SystemFailure#anomaly(String)} takes. */
        @Override
        public String toString() {
            return function.isEmpty() ? error : error + " in " + function;
        }
    }

    /** Returns the signature in an anomaly id of this kind, if it has one. */
    Optional<Signature> signatureIn(String anomaly) {
        if (!anomaly.endsWith(")")) {
            return Optional.empty();
        }
        String text = anomaly.substring((id + " (").length(), anomaly.length() - 1);
        Matcher parts = Signature.WITH_FUNCTION.matcher(text);
        return Optional.of(parts.matches() ? new Signature(parts.group(1), parts.group(2)) : new Signature(text, ""));
    }

    /** Returns the kind of failure that an anomaly id denotes, or empty for a consistency anomaly. */
    static Optional<SystemFailure> of(String anomaly) {
        for (SystemFailure kind : values()) {
            if (anomaly.equals(kind.id)
                    || (anomaly.startsWith(kind.id) && anomaly.startsWith(" (", kind.id.length()))) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    /** Returns the anomaly id, such as {@code crash}. */
    @JsonValue
    public String id() {
        return id;
    }

    /** Returns the anomaly of a failure without a signature. */
    public Anomaly anomaly() {
        return Anomaly.of(id);
    }

    /**
     * Returns the anomaly of one particular failure, such as {@code crash (panic: index out of range)}. Failures
     * with different signatures have different fingerprints.
     *
     * @param signature what every occurrence of the failure has in common; without times, node names or addresses
     */
    public Anomaly anomaly(String signature) {
        return Anomaly.of(id + " (" + signature + ")");
    }

    /** Returns the words with which a message about this failure begins, such as {@code Failed restart}. */
    public String label() {
        return label;
    }
}
