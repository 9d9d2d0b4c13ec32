package io.schism.checkers.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leased key does not disappear while its lease is alive, and does not outlive the lease by more than a
 * given slack.
 *
 * <p>The key of each operation is the leased key, and every operation needs a timestamp:
 *
 * <ul>
 *   <li>{@code grant} with {@code {"ttl": milliseconds}} is {@code ok} once the key exists under a new lease. The
 *       completion has its own {@code ttl} if the system granted a different one.
 *   <li>{@code keep-alive} is {@code ok} if the lease was extended, and {@code fail} if not.
 *   <li>{@code revoke} revokes the most recently granted lease.
 *   <li>{@code read} is {@code ok} with whether the key exists; null and false mean that it does not.
 * </ul>
 *
 * <p>An operation may address a group of leases, numbered from 0, with one key each. The {@code grant} then gives their
 * count in {@code "leases"}, and {@code ok} completions list the leases that failed: {@code {"gone": [3]}} for those
 * that were not extended, and {@code {"missing": [3]}} for those whose keys were not found.
 *
 * <p>The key must exist from the completion of an {@code ok} grant until one TTL after the <em>invocation</em> of that
 * grant or of an {@code ok} keep-alive. A revoke or another grant suspends this requirement from its invocation, and
 * permanently if it is indeterminate. The key must be absent one TTL after the <em>completion</em> of the last grant or
 * keep-alive, and after the completion of a revoke. An {@code info} keep-alive may have extended a live lease once
 * more. After an {@code info} grant, the key is never required to be absent.
 *
 * <p>A partitioned leader keeps acknowledging keep-alives from memory, unknown to its successor (etcd-io/etcd#18428).
 * Completions may therefore report their {@code "term"} and their revision ({@code "at"}). A keep-alive then constrains
 * only reads at revisions that were reached in its term.
 *
 * <p>The anomalies are {@code expired-early}, {@code expired-late}, and {@code renewed-after-revocation}: a leader
 * extended a lease whose revocation was acknowledged in its own term. Runs in one pass and ignores the time budget.
 */
public final class Lease implements Checker {
    private static final String NAME = "lease";

    private final Duration slack;
    private final LongPredicate mayEndEarly;
    private final LongPredicate mayOutlive;

    /**
     * Creates a checker.
     *
     * @param slack how long a key may outlive its lease. etcd restarts all TTLs on a leader change, so add one TTL if
     *     the test causes failovers.
     */
    public Lease(Duration slack) {
        this(slack, time -> false, time -> false);
    }

    /**
     * Creates a checker that exempts some periods. The predicates receive times in nanoseconds.
     *
     * @param slack how long a key may outlive its lease
     * @param mayEndEarly the times at which a missing key is not a violation
     * @param mayOutlive the times at which a surviving key is not a violation
     */
    public Lease(Duration slack, LongPredicate mayEndEarly, LongPredicate mayOutlive) {
        if (slack.isNegative()) {
            throw new IllegalArgumentException("slack (" + slack + ") must not be negative");
        }
        this.slack = slack;
        this.mayEndEarly = mayEndEarly;
        this.mayOutlive = mayOutlive;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        Terms terms = new Terms(history);
        Map<@Nullable Object, LeaseGroup> groups = new HashMap<>();
        long present = 0;
        long absent = 0;
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient()) {
                continue;
            }
            if (operation.time() < 0) {
                findings.malformed(operation, "it has no timestamp, which the lease checker requires");
                break;
            }
            LeaseGroup group = groups.computeIfAbsent(
                    operation.key(), name -> new LeaseGroup(history, slack.toNanos(), terms, findings));
            group.apply(i, operation);
            if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                Set<Long> missing = LeaseGroup.missing(operation);
                absent += missing.size();
                present += group.size() - missing.size();
                checkRead(history, i, missing, group, findings);
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("present", present);
        details.put("absent", absent);
        details.put("expiredEarly", findings.count("expired-early"));
        details.put("expiredLate", findings.count("expired-late"));
        details.put("renewedAfterRevocation", findings.count("renewed-after-revocation"));
        details.put("renewedByStaleLeaders", terms.renewedByOldLeaders());
        return findings.result(
                details,
                present + absent == 0 ? "no key was read" : null,
                "no key expired early or outlived its lease in " + Formats.count(present + absent, "key read"));
    }

    private void checkRead(
            History history, int index, Set<Long> missing, LeaseGroup group, ViolationCollector findings) {
        Operation completion = history.get(index);
        int invocationIndex = history.pairOf(index);
        Operation invocation = history.get(invocationIndex);
        List<LeasedKey> early = new ArrayList<>();
        List<LeasedKey> late = new ArrayList<>();
        long revision = Terms.revision(completion);
        for (int number = 0; number < group.size(); number++) {
            LeasedKey key = group.get(number);
            if (missing.contains((long) number)) {
                if (!mayEndEarly.test(completion.time())
                        && key.mustExist(invocationIndex, completion.time(), revision)) {
                    early.add(key);
                }
            } else if (!mayOutlive.test(completion.time()) && key.mustBeAbsent(invocationIndex, invocation.time())) {
                late.add(key);
            }
        }
        String reader = "read " + completion.origin();
        String when = Formats.at(completion.time());
        if (!early.isEmpty()) {
            long remainingTtl = early.stream()
                    .mapToLong(key -> key.earliestExpiry(revision) - completion.time())
                    .min()
                    .orElse(0);
            findings.add(
                    "expired-early",
                    "Lease expired early: " + reader + " did not find "
                            + group.describeKeys(completion.key(), early.size()) + when + ", with at least "
                            + millis(remainingTtl) + " ms of the TTL left",
                    early.get(0).evidence(invocation, completion),
                    Map.of("leases", (long) early.size()));
        }
        if (!late.isEmpty()) {
            long overrun = late.stream()
                    .mapToLong(key -> invocation.time() - key.latestExpiry())
                    .min()
                    .orElse(0);
            findings.add(
                    "expired-late",
                    "Lease expired late: " + reader + " still found "
                            + group.describeKeys(completion.key(), late.size()) + when + ", at least " + millis(overrun)
                            + " ms after the lease had ended",
                    late.get(0).evidence(invocation, completion),
                    Map.of("leases", (long) late.size()));
        }
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
