package io.schism.etcd.internal.bugs;

import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.spi.replica.RevertedMembership;
import io.schism.results.spi.run.Incident;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The conditions that {@code etcd.yaml} and {@code kine.yaml} name as {@code matcher}, because data cannot express
 * them.
 */
public final class EtcdMatchers {
    public static final Map<String, Predicate<Violation>> OF_ETCD = Map.of(
            "unapplied-revocation",
            LeaseMatchers::unappliedRevocation,
            "renewed-while-expiring",
            LeaseMatchers::renewedWhileExpiring,
            "lasted-requested-ttl",
            LeaseMatchers::lastedRequestedTtl,
            "same-voters",
            EtcdMatchers::sameVoters,
            "withheld-crash",
            crash(0x3b9434e, Set.of(0x79594a0f, 0x2b523f6d)),
            "withheld-log-crash",
            crash(0x39d2f1d1, Set.of(0x80f87922, 0x7d51f58e)),
            "withheld-member-crash",
            crash(0x2bf03ce4, Set.of()));

    public static final Map<String, Predicate<Violation>> OF_KINE = Map.of(
            "racing-put",
            StoreMatchers::racingPut,
            "txn-on-several-keys",
            StoreMatchers::txnOnSeveralKeys,
            "withheld-crash",
            crash(0xdeeb4598, Set.of()));

    private EtcdMatchers() {}

    /**
     * Matches a crash by the {@link String#hashCode} of its signature, because the cause of a crash is not published.
     *
     * @param callers the hashes of Go functions, one of which must be on the stack; empty to accept any caller
     */
    static Predicate<Violation> crash(int signature, Set<Integer> callers) {
        return violation -> violation
                .evidence()
                .details(Incident.Details.class)
                .filter(crash -> crash.signature().hashCode() == signature)
                .filter(crash -> callers.isEmpty()
                        || crash.log().stream()
                                .map(frame ->
                                        frame.replaceFirst("\\([^()]*\\)$", "").hashCode())
                                .anyMatch(callers::contains))
                .isPresent();
    }

    /** Returns whether two member lists that look like a reverted change differ only in their learners. */
    private static boolean sameVoters(Violation violation) {
        return violation
                .evidence()
                .details(RevertedMembership.class)
                .filter(lists -> lists.responses().stream()
                                .map(RevertedMembership.Row::voters)
                                .distinct()
                                .count()
                        == 1)
                .isPresent();
    }
}
