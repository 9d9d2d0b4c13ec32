package io.schism.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonCreator;
import shaded.schism.com.fasterxml.jackson.annotation.JsonValue;

/**
 * A kind of violation, such as a stale read. Anomalies are equal if their ids are, and files store only the id.
 * Immutable.
 *
 * <p>One bug often shows as several anomalies, depending on the workload. The constants of this class therefore declare
 * the {@linkplain #guarantee guarantee} that they violate, and the anomalies that they {@linkplain #mayFollow may
 * follow from}. The ids of failures derive from both. A checker names any other anomaly with {@link #of}, and it then
 * stands for a guarantee of its own.
 */
public final class Anomaly {
    /** Filled while the class is initialized, and only read afterwards. */
    private static final Map<String, Anomaly> DECLARED = new HashMap<>();

    private static final String REPLICA_AGREEMENT = "replica-agreement";
    private static final String LINEARIZABILITY = "linearizability";
    private static final String DURABILITY = "durability";
    private static final String RESPONSES_MATCH_STATE = "responses-match-state";
    private static final String WATCH_EVENTS = "watch-events";
    private static final String ISOLATION = "isolation";
    private static final String OWN = "";

    private static final Map<String, String> LABELS = Map.ofEntries(
            Map.entry("duplicate-id", "Duplicate ID"),
            Map.entry("duplicated", "Duplicate element"),
            Map.entry("lost", "Lost element"),
            Map.entry("missing", "Missing element"),
            Map.entry("non-monotonic-read", "Non-monotonic read"),
            Map.entry("nonlinearizable", "Not linearizable"),
            Map.entry("out-of-bounds", "Counter out of bounds"),
            Map.entry("progress-stuck", "Watch progress stuck"),
            Map.entry("progress-unanswered", "Progress requests unanswered"),
            Map.entry("protocol", "Protocol violation"),
            Map.entry("stale", "Stale read"),
            Map.entry("stale-token-accepted", "Stale fencing token accepted"),
            Map.entry("token-decreased", "Fencing token decreased"),
            Map.entry("token-reused", "Fencing token reused"),
            Map.entry("unexpected", "Unexpected element"));

    /** The anomaly of an invalid result that has no evidence. Its id is empty. */
    public static final Anomaly UNSPECIFIED = declare("", OWN);

    /** Two replicas have different states at the same revision. */
    public static final Anomaly REPLICAS_DIVERGED = declare("replicas-diverged", REPLICA_AGREEMENT);

    /** Two watches delivered different events for the same revision. */
    public static final Anomaly WATCHES_DIVERGED = declare("watches-diverged", REPLICA_AGREEMENT);

    /** No order of the operations satisfies both the model and real time. */
    public static final Anomaly NONLINEARIZABLE = declare("nonlinearizable", LINEARIZABILITY, REPLICAS_DIVERGED);

    /** A read returned a state that was overwritten before the read began. */
    public static final Anomaly STALE_READ =
            declareVariant("stale-read", LINEARIZABILITY, "stale-read", REPLICAS_DIVERGED);

    /** A stale read of a set: it lacks an acknowledged element that later reads have. */
    public static final Anomaly STALE_ELEMENT =
            declareVariant("stale", LINEARIZABILITY, "stale-read", REPLICAS_DIVERGED);

    /** The revision of a write contradicts its place in real time. */
    public static final Anomaly WRITE_OUT_OF_ORDER =
            declareVariant("write-out-of-order", LINEARIZABILITY, "write-out-of-order", REPLICAS_DIVERGED);

    /** An acknowledged write is missing. */
    public static final Anomaly LOST_WRITE = declare("lost-write", DURABILITY, REPLICAS_DIVERGED);

    /** An acknowledged element is missing from a set or queue. */
    public static final Anomaly LOST_ELEMENT = declare("lost", DURABILITY, REPLICAS_DIVERGED);

    /** Two writes were acknowledged with the same revision. */
    public static final Anomaly REVISION_USED_TWICE = declare("revision-used-twice", DURABILITY, REPLICAS_DIVERGED);

    /** A revision was assigned again after a power failure. */
    public static final Anomaly REVISION_REUSED = declare("revision-reused", DURABILITY, REPLICAS_DIVERGED);

    /** A response contradicts the state at its revision. */
    public static final Anomaly WRONG_RESPONSE = declare("wrong-response", RESPONSES_MATCH_STATE, REPLICAS_DIVERGED);

    /** The response to a range request contradicts the state at its revision. */
    public static final Anomaly WRONG_LIST =
            declareVariant("wrong-list", RESPONSES_MATCH_STATE, "wrong-list", REPLICAS_DIVERGED);

    /** A watch skipped revisions that another watch delivered. */
    public static final Anomaly MISSED_EVENTS = declare("missed-events", WATCH_EVENTS, REPLICAS_DIVERGED);

    /** A watch did not deliver a change that is known to have happened. */
    public static final Anomaly MISSING_EVENT = declare("missing-event", WATCH_EVENTS, REPLICAS_DIVERGED);

    /** A watch did not deliver its events in revision order. */
    public static final Anomaly EVENTS_OUT_OF_ORDER =
            declareVariant("events-out-of-order", WATCH_EVENTS, "events-out-of-order", REPLICAS_DIVERGED);

    /** A watch delivered an event that contradicts the log or its filter. */
    public static final Anomaly WRONG_EVENT =
            declareVariant("wrong-event", WATCH_EVENTS, "wrong-event", REPLICAS_DIVERGED);

    /** One write was applied at two revisions. */
    public static final Anomaly WRITE_APPLIED_TWICE = declare("write-applied-twice", OWN, REPLICAS_DIVERGED);

    /** A write was applied although it had failed. */
    public static final Anomaly FAILED_WRITE_APPLIED = declare("failed-write-applied", OWN, REPLICAS_DIVERGED);

    /** No request explains a change. */
    public static final Anomaly UNEXPECTED_WRITE = declare("unexpected-write", OWN, REPLICAS_DIVERGED);

    /** The changes of one request were not applied atomically. */
    public static final Anomaly TORN_WRITE = declare("torn-write", OWN, REPLICAS_DIVERGED);

    /** The system reported corruption, although none was injected. */
    public static final Anomaly CORRUPTION_ALARM = declare("corruption-alarm", OWN, REPLICAS_DIVERGED);

    /** A read succeeded at a revision that had been compacted. */
    public static final Anomaly COMPACTED_REVISION_SERVED =
            declare("compacted-revision-served", OWN, REPLICAS_DIVERGED, STALE_READ);

    /** A key outlived the revocation of its lease. */
    public static final Anomaly KEY_SURVIVED_REVOCATION = declare("key-survived-revocation", OWN, REPLICAS_DIVERGED);

    /** A write attached a key to a lease that had been revoked. */
    public static final Anomaly REVOKED_LEASE_ACCEPTED = declare("revoked-lease-accepted", OWN, REPLICAS_DIVERGED);

    /** A lease expired before its TTL had elapsed. */
    public static final Anomaly LEASE_EXPIRED_EARLY = declare("lease-expired-early", OWN);

    /** The ID of a live lease was granted again. */
    public static final Anomaly LEASE_GRANTED_TWICE = declare("lease-granted-twice", OWN, LEASE_EXPIRED_EARLY);

    /** Two clients held the same lock at once. */
    public static final Anomaly LOCK_HELD_TWICE = declare("lock-held-twice", OWN, LEASE_EXPIRED_EARLY);

    /** The test's own code threw an exception. That says nothing about the system under test. */
    public static final Anomaly FAILED_TEST = declare("failed-test", OWN);

    // Adya's phenomena, under Elle's names.
    static {
        for (String read : List.of("G1a", "G1b")) {
            declareVariant(read, ISOLATION, read);
        }
        for (String cycle : List.of("G0", "G1c", "G-single-item", "G-nonadjacent-item", "G2-item")) {
            for (String order : List.of("", "-process", "-realtime")) {
                declareVariant(cycle + order, ISOLATION, cycle + order);
            }
        }
    }

    private final String id;
    private final String guarantee;
    private final String variant;
    private final List<Anomaly> follows;

    private Anomaly(String id, String guarantee, String variant, List<Anomaly> follows) {
        this.id = id;
        this.guarantee = guarantee;
        this.variant = variant;
        this.follows = follows;
    }

    private static Anomaly declare(String id, String guarantee, Anomaly... follows) {
        return declareVariant(id, guarantee, "", follows);
    }

    private static Anomaly declareVariant(String id, String guarantee, String variant, Anomaly... follows) {
        Anomaly anomaly = new Anomaly(id, guarantee, variant, List.of(follows));
        DECLARED.put(id, anomaly);
        return anomaly;
    }

    /**
     * Returns the anomaly with an id: the one that this class declares, or else one that is related to no other.
     *
     * @param id a stable id, by convention in lower case with hyphens, such as {@code wrong-total}
     * @see SystemFailure#anomaly(String)
     */
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static Anomaly of(String id) {
        Anomaly declared = DECLARED.get(id);
        return declared != null ? declared : new Anomaly(id, OWN, "", List.of());
    }

    /** Returns the anomalies that this class declares. */
    public static Set<Anomaly> declared() {
        return Set.copyOf(DECLARED.values());
    }

    /** Returns the id, such as {@code stale-read} or {@code G1c}. */
    @JsonValue
    public String id() {
        return id;
    }

    /**
     * Returns the name for a heading, such as {@code Stale read}. It is derived from the id unless that is too terse.
     */
    public String label() {
        return systemFailure().map(SystemFailure::label).orElseGet(() -> LABELS.getOrDefault(id, spelledOut()));
    }

    private String spelledOut() {
        return id.isEmpty() || Character.isUpperCase(id.charAt(0))
                ? id
                : Character.toUpperCase(id.charAt(0)) + id.substring(1).replace('-', ' ');
    }

    /**
     * Returns the guarantee that this and other anomalies violate, such as {@code durability}; empty if it has its own.
     */
    public Optional<String> guarantee() {
        return guarantee.isEmpty() ? Optional.empty() : Optional.of(guarantee);
    }

    /**
     * Returns the particular way in which this anomaly violates its guarantee, such as {@code stale-read}. Empty if the
     * same bugs cause it as the other anomalies of that guarantee.
     */
    public Optional<String> variant() {
        return variant.isEmpty() ? Optional.empty() : Optional.of(variant);
    }

    /** Returns whether this anomaly shows that the replicas have different states. */
    public boolean isDivergence() {
        return guarantee.equals(REPLICA_AGREEMENT);
    }

    /** Returns whether the misbehavior behind another anomaly can also show as this one. */
    public boolean mayFollow(Anomaly other) {
        return other.isDivergence() ? isDivergence() || follows.contains(REPLICAS_DIVERGED) : follows.contains(other);
    }

    /** Returns how the system failed; empty for a consistency anomaly. */
    public Optional<SystemFailure> systemFailure() {
        return SystemFailure.of(id);
    }

    /**
     * Returns what tells this system failure from others of its kind; empty if it has no signature or is no such
     * failure.
     */
    public Optional<SystemFailure.Signature> signature() {
        return systemFailure().flatMap(kind -> kind.signatureIn(id));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Anomaly anomaly && id.equals(anomaly.id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    /** Returns the {@link #id}. */
    @Override
    public String toString() {
        return id;
    }
}
