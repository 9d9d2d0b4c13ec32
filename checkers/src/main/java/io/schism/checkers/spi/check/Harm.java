package io.schism.checkers.spi.check;

import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.checkers.spi.txn.IsolationDetails;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How much a violation hurts the users of a system. The constants are ordered from most to least harmful, which is the
 * order in which checkers, runs and campaigns report violations.
 */
public enum Harm {
    /** Acknowledged data was lost, or the replicas diverged. */
    DATA_LOSS,

    /** A write was applied more than once. */
    DUPLICATE,

    /** A client observed a result that its guarantees forbid, such as a stale read. */
    WRONG_RESULT,

    /** Each result is possible on its own, but no order of the transactions explains them all. */
    CYCLE,

    /** A node crashed or stopped making progress. */
    OUTAGE,

    /** A rule of the protocol or an invariant was broken, but no client observed it. */
    BROKEN_RULE,

    /** A node logged a programming error and kept running, or the test's own code failed. */
    LOGGED_ERROR;

    /** The label of an element that was dequeued more often than it was enqueued. */
    public static final String DUPLICATE_DEQUEUE = "Duplicate dequeue";

    private static final Set<String> LOSSES = Set.of("missing", "lost-order");
    private static final Set<String> DUPLICATES = Set.of(
            "duplicate", "duplicated", "duplicate-elements", "duplicate-id", "duplicate-write", "write-applied-twice");
    private static final Pattern CYCLES =
            Pattern.compile("(G0|G1c|G2|G-).*|cyclic-versions|long-fork|lost-update|no-version-order");
    private static final Set<String> OUTAGES = Set.of("no-success", "unanswered-write");
    private static final Set<String> RULES =
            Stream.of(RaftRule.values()).map(RaftRule::id).collect(Collectors.toUnmodifiableSet());

    /** Returns the harm of an anomaly. One that is not known here counts as a wrong result. */
    public static Harm of(Anomaly anomaly) {
        String id = anomaly.id();
        if (anomaly.isDivergence()
                || anomaly.guarantee().equals(Anomaly.LOST_WRITE.guarantee())
                || LOSSES.contains(id)) {
            return DATA_LOSS;
        }
        if (DUPLICATES.contains(id)) {
            return DUPLICATE;
        }
        if (CYCLES.matcher(id).matches()) {
            return CYCLE;
        }
        if (OUTAGES.contains(id)) {
            return OUTAGE;
        }
        if (RULES.contains(id)) {
            return BROKEN_RULE;
        }
        if (anomaly.equals(Anomaly.FAILED_TEST)) {
            return LOGGED_ERROR;
        }
        return anomaly.systemFailure()
                .map(kind -> switch (kind) {
                    case INTERNAL_ERROR -> LOGGED_ERROR;
                    case IMPOSSIBLE_RESPONSE -> WRONG_RESULT;
                    default -> OUTAGE;
                })
                .orElse(WRONG_RESULT);
    }

    /** Returns the harm of a violation. A cycle that amounts to a stale read counts as one. */
    public static Harm of(Evidence violation) {
        if (violation.anomaly().equals(Anomaly.NONLINEARIZABLE)
                || violation.label().equals(Anomaly.LOST_WRITE.label())) {
            return ofLabel(violation.label());
        }
        Harm harm = of(violation.anomaly());
        boolean staleRead = harm == CYCLE
                && violation
                        .details(IsolationDetails.Conflict.class)
                        .flatMap(IsolationDetails.Conflict::staleReader)
                        .isPresent();
        return staleRead ? WRONG_RESULT : harm;
    }

    /** Returns the harm of a result that no order of operations explains, by its {@link Evidence#label label}. */
    public static Harm ofLabel(String label) {
        if (label.equals(Anomaly.LOST_WRITE.label())) {
            return DATA_LOSS;
        }
        return label.equals(DUPLICATE_DEQUEUE) ? DUPLICATE : WRONG_RESULT;
    }

    /** Returns violations with the most harmful first. Those of equal harm keep their order. */
    public static List<Evidence> worstFirst(List<Evidence> violations) {
        return violations.stream()
                .sorted(Comparator.comparing((Evidence violation) -> of(violation)))
                .toList();
    }

    /** Orders the invalid results by the harm of their first evidence. Those without evidence come last. */
    static List<CheckResult> worstPartFirst(List<CheckResult> parts) {
        return sortInvalid(
                parts,
                Comparator.comparingInt(part -> part.allEvidence()
                        .findFirst()
                        .map(violation -> of(violation).ordinal())
                        .orElse(Integer.MAX_VALUE)));
    }

    /** Returns results with the invalid ones sorted, and all others in their places. */
    public static List<CheckResult> sortInvalid(List<CheckResult> parts, Comparator<CheckResult> order) {
        Iterator<CheckResult> invalid = parts.stream()
                .filter(part -> part.verdict() == Verdict.INVALID)
                .sorted(order)
                .iterator();
        List<CheckResult> sorted = new ArrayList<>(parts);
        sorted.replaceAll(part -> part.verdict() == Verdict.INVALID ? invalid.next() : part);
        return sorted;
    }
}
