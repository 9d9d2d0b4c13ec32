package io.schism.nightly.internal.store;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import io.schism.checkers.spi.raft.RaftRule;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The {@link Harm} of an anomaly as an operator would name it, from the most to the least harmful. */
public enum ClientHarm {
    DATA_LOSS("Data loss"),
    DUPLICATE_WRITE("Duplicate write"),
    STALE_READ("Stale read"),
    LOST_LEASE("Lost lease or lock"),
    WRONG_RESULT("Wrong result"),
    OUTAGE("Crash or stall"),
    NONE("No harm seen");

    private static final Set<String> STALE_READS = Set.of("stale-read", "stale", "G-single-item-realtime");
    private static final Set<Anomaly> LOST_LEASES = Set.of(
            Anomaly.of("renewed-after-revocation"),
            Anomaly.LEASE_EXPIRED_EARLY,
            Anomaly.LEASE_GRANTED_TWICE,
            Anomaly.LOCK_HELD_TWICE);

    private final String label;

    ClientHarm(String label) {
        this.label = label;
    }

    public static ClientHarm of(Anomaly anomaly) {
        return switch (Harm.of(anomaly)) {
            case DATA_LOSS -> DATA_LOSS;
            case DUPLICATE -> DUPLICATE_WRITE;
            case WRONG_RESULT, CYCLE -> {
                if (STALE_READS.contains(anomaly.id())) {
                    yield STALE_READ;
                }
                yield LOST_LEASES.contains(anomaly) ? LOST_LEASE : WRONG_RESULT;
            }
            case OUTAGE -> OUTAGE;
            case BROKEN_RULE, LOGGED_ERROR -> NONE;
        };
    }

    /** Returns the harm by which an anomaly is ranked. A cycle that amounts to a stale read counts as one. */
    public static Harm rankOf(Anomaly anomaly) {
        return of(anomaly) == STALE_READ ? Harm.WRONG_RESULT : Harm.of(anomaly);
    }

    /** Returns whether an anomaly is a rule of Raft that a member breaks by relying on what it has not synced. */
    public static boolean isMissingSync(Anomaly anomaly) {
        return isAmong(
                anomaly, RaftRule.TERM_SYNCED, RaftRule.VOTE_SYNCED, RaftRule.ACK_SYNCED, RaftRule.LEADER_SYNCED);
    }

    /** Returns whether an anomaly is a broken rule of Raft about durability. */
    public static boolean endangersData(Anomaly anomaly) {
        return isMissingSync(anomaly)
                || isAmong(
                        anomaly,
                        RaftRule.TERM_SURVIVES_RESTART,
                        RaftRule.VOTE_SURVIVES_RESTART,
                        RaftRule.ACK_SURVIVES_RESTART);
    }

    private static boolean isAmong(Anomaly anomaly, RaftRule... rules) {
        return Stream.of(rules).anyMatch(rule -> rule.id().equals(anomaly.id()));
    }

    /** Returns the name in files. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String label() {
        return label;
    }
}
