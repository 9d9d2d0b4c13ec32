package io.schism.checkers.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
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
 * A key lives as long as its lease: it does not die while the lease is kept alive, and outlives it by no more than the stated slack.
 *
 * <p>Operations, the leased key as their key: {@code grant} with {@code {"ttl": milliseconds}}, {@code ok} once the key exists under a fresh
 * lease (with {@code {"ttl": …}} when the system granted another one); {@code keep-alive}, {@code ok} when the lease was renewed, {@code fail} when
 * it was not; {@code revoke} of the lease that was granted before; {@code read}, {@code ok} with whether the key is there (null and false say that
 * it is not). Every operation
 * needs a time.
 *
 * <p>One operation may be about many leases with a key each, numbered from 0: {@code grant} then also has {@code "leases"}, their number, and {@code
 * ok} completions name the exceptions: {@code {"gone": [3]}} for leases that were not renewed, {@code {"missing": [3]}} for keys that were not found.
 *
 * <p>What is sure: the key is there from the completion of an {@code ok} grant, and for the time to live from the <em>invocation</em> of the grant
 * or of
 * an {@code ok} keep-alive on, unless somebody begins to revoke it or to grant it anew, and for ever if nobody knows what became of that. It is
 * gone when the time to live has passed since the <em>completion</em> of the
 * last of them, and since the completion of a revoke. An {@code info} keep-alive may have renewed the lease once more while it was alive;
 * after an {@code info} grant nothing says that the key is gone.
 *
 * <p>A leader that is cut off goes on renewing leases from its memory, and its successor does not know of that (etcd-io/etcd#18428). So completions may
 * say in which {@code "term"} and {@code "at"} which position of its history the store answered. A renewal then counts only against a read at a
 * position that was reached in the term of the renewal.
 *
 * <p>Anomalies: {@code died-early}, {@code outlived}, and {@code renewed-after-revocation}, when a leader renews a lease whose revocation was
 * acknowledged in its own term. One pass; ignores the time budget.
 */
public final class Lease implements Checker {
    private static final String NAME = "lease";

    private final Duration slack;
    private final LongPredicate mayEndEarly;
    private final LongPredicate mayOutlive;

    /**
     * A checker.
     *
     * @param slack how long a key may outlive its lease; etcd renews all leases when its leader changes, so add one time to live where
     *     leaders fall
     */
    public Lease(Duration slack) {
        this(slack, time -> false, time -> false);
    }

    /**
     * A checker that leaves out some times, in nanoseconds.
     *
     * @param slack as above
     * @param mayEndEarly at which times a missing key proves nothing
     * @param mayOutlive at which times a key that is still there proves nothing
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
        Findings findings = new Findings(NAME, budget);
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
                findings.unfit(operation, "it has no time, without which leases cannot be judged");
                break;
            }
            LeaseGroup group = groups.computeIfAbsent(
                    operation.key(), name -> new LeaseGroup(history, slack.toNanos(), terms, findings));
            group.take(i, operation);
            if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                Set<Long> missing = LeaseGroup.missing(operation);
                absent += missing.size();
                present += group.size() - missing.size();
                judge(history, i, missing, group, findings);
            }
        }
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("present", present);
        details.put("absent", absent);
        details.put("expiredEarly", findings.count("died-early"));
        details.put("expiredLate", findings.count("outlived"));
        details.put("renewedAfterRevocation", findings.count("renewed-after-revocation"));
        details.put("renewedByStaleLeaders", terms.renewedByOldLeaders());
        return findings.result(
                details,
                present + absent == 0 ? "no key was read" : null,
                "no read of " + (present + absent) + " found a key that disappeared early or outlived its lease");
    }

    private void judge(History history, int position, Set<Long> missing, LeaseGroup group, Findings findings) {
        Operation completion = history.get(position);
        int began = history.pairOf(position);
        Operation invocation = history.get(began);
        List<LeasedKey> early = new ArrayList<>();
        List<LeasedKey> late = new ArrayList<>();
        long at = Terms.position(completion);
        for (int number = 0; number < group.size(); number++) {
            LeasedKey key = group.get(number);
            if (missing.contains((long) number)) {
                if (!mayEndEarly.test(completion.time()) && key.surelyThere(began, completion.time(), at)) {
                    early.add(key);
                }
            } else if (!mayOutlive.test(completion.time()) && key.surelyGone(began, invocation.time())) {
                late.add(key);
            }
        }
        String reader = "process " + completion.process();
        if (!early.isEmpty()) {
            long left = early.stream()
                    .mapToLong(key -> key.surelyUntil(at) - completion.time())
                    .min()
                    .orElse(0);
            findings.add(
                    "died-early",
                    reader + " did not find " + group.words(completion.key(), early.size()) + " had at least "
                            + millis(left) + " ms to live",
                    early.get(0).evidence(invocation, completion),
                    Map.of("leases", (long) early.size()));
        }
        if (!late.isEmpty()) {
            long over = late.stream()
                    .mapToLong(key -> invocation.time() - key.perhapsUntil())
                    .min()
                    .orElse(0);
            findings.add(
                    "outlived",
                    reader + " found " + group.words(completion.key(), late.size()) + " had run out at least "
                            + millis(over) + " ms before it looked",
                    late.get(0).evidence(invocation, completion),
                    Map.of("leases", (long) late.size()));
        }
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
