package io.schism.checkers.lease;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Formats;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.PairedCheck;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationPair;
import io.schism.checkers.lease.LeasedKey.Guarantee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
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
 * extended a lease whose revocation was acknowledged in its own term. Incremental; retains about 100
 * bytes per leased key, and the suspicious reads. These are decided at the end, because a fault that excuses them may
 * be recorded late. Ignores the time budget.
 */
public final class Lease implements IncrementalChecker {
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
     * Creates a checker that exempts some periods. The predicates receive times in nanoseconds. They are
     * tested again at the end of the history, so a time may become exempt in the meantime.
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
    public PairedCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        return new Check(budget).check(history);
    }

    private final class Check extends PairedCheck {
        private final Terms terms = new Terms();
        private final Map<@Nullable Object, LeaseGroup> groups = new HashMap<>();
        private final IdentityHashMap<Operation, Long> invocations = new IdentityHashMap<>();
        /** Each reports one suspicious read, unless the rest of the history excuses it. */
        private final List<Runnable> suspects = new ArrayList<>();

        private long position;
        private long present;
        private long absent;
        private boolean untimed;

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            terms.observe(operation);
            untimed |= operation.time() < 0;
            if (untimed) {
                findings.malformed(operation, "it has no timestamp, which the lease checker requires");
                return;
            }
            long invoked = position;
            if (operation.type() == Operation.Type.INVOKE) {
                invocations.put(operation, position);
            } else {
                invoked = Objects.requireNonNull(invocations.remove(call.invocation()));
            }
            Step step = new Step(position++, invoked, operation, call);
            LeaseGroup group =
                    groups.computeIfAbsent(operation.key(), name -> new LeaseGroup(slack.toNanos(), terms, findings));
            group.apply(step);
            if (operation.f().equals("read") && operation.type() == Operation.Type.OK) {
                checkRead(step, group);
            }
        }

        private void checkRead(Step read, LeaseGroup group) {
            OperationPair call = read.call();
            long sent = call.invocation().time();
            long received = read.operation().time();
            Set<Long> missing = LeaseGroup.missing(read.operation());
            absent += missing.size();
            present += group.size() - missing.size();
            List<Guarantee> early = new ArrayList<>();
            List<LeasedKey> late = new ArrayList<>();
            for (int number = 0; number < group.size(); number++) {
                LeasedKey key = group.get(number);
                if (missing.contains((long) number)) {
                    if (key.mustExist(read.invoked(), received)) {
                        early.add(key.guarantee());
                    }
                } else if (key.mustBeAbsent(read.invoked(), sent)) {
                    late.add(key);
                }
            }
            if (!early.isEmpty() && !mayEndEarly.test(received)) {
                suspects.add(() -> reportEarly(call, group, early));
            }
            if (!late.isEmpty() && !mayOutlive.test(received)) {
                long overrun = late.stream()
                        .mapToLong(key -> sent - key.latestExpiry())
                        .min()
                        .orElse(0);
                List<Operation> renewal = late.get(0).lastRenewal();
                int count = late.size();
                suspects.add(() -> reportLate(call, group, count, overrun, renewal));
            }
        }

        private void reportEarly(OperationPair call, LeaseGroup group, List<Guarantee> suspected) {
            Operation read = call.response();
            ToLongFunction<Guarantee> remainingTtl =
                    key -> key.earliestExpiry(terms, Terms.revision(read)) - read.time();
            List<Guarantee> early = suspected.stream()
                    .filter(key -> remainingTtl.applyAsLong(key) > 0)
                    .toList();
            if (!early.isEmpty() && !mayEndEarly.test(read.time())) {
                findings.add(
                        "expired-early",
                        "Lease expired early: read " + read.origin() + " did not find "
                                + group.describeKeys(read.key(), early.size()) + Formats.at(read.time())
                                + ", with at least "
                                + millis(early.stream()
                                        .mapToLong(remainingTtl)
                                        .min()
                                        .orElse(0))
                                + " ms of the TTL left",
                        evidence(early.get(0).lastRenewal(), call),
                        Map.of("leases", (long) early.size()));
            }
        }

        private void reportLate(
                OperationPair call, LeaseGroup group, int count, long overrun, List<Operation> renewal) {
            Operation read = call.response();
            if (!mayOutlive.test(read.time())) {
                findings.add(
                        "expired-late",
                        "Lease expired late: read " + read.origin() + " still found "
                                + group.describeKeys(read.key(), count) + Formats.at(read.time()) + ", at least "
                                + millis(overrun) + " ms after the lease had ended",
                        evidence(renewal, call),
                        Map.of("leases", (long) count));
            }
        }

        @Override
        protected CheckResult result() {
            suspects.forEach(Runnable::run);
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
    }

    private static List<Operation> evidence(List<Operation> renewal, OperationPair read) {
        return Stream.concat(renewal.stream(), read.operations().stream()).toList();
    }

    private static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
