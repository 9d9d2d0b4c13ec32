package io.schism.checkers.internal.lock;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.PairedCheck;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks fencing tokens: each acquire returns a higher token than the previous one, and the guarded resource rejects a
 * token once it has accepted a higher one.
 *
 * <p>An {@code ok} {@code acquire} returns the token, as an integer or as {@code {"token": n}}. Any other {@code ok}
 * operation with {@code {"token": n, …}}, except {@code release}, is one that the resource accepted. Each key is a
 * separate lock and resource. {@code info} and {@code fail} completions are ignored. The origin of a token is not
 * checked, because a resource can only compare tokens.
 *
 * <p>The anomalies are {@code token-reused}, {@code token-decreased} and {@code stale-token-accepted}. Incremental;
 * retains the calls that returned the {@value #RECENT_TOKENS} highest tokens of each lock. The reuse of an older token
 * is reported as {@code token-decreased}. Ignores the time budget.
 */
public final class Fencing implements IncrementalChecker {
    private static final String NAME = "fencing";
    private static final int RECENT_TOKENS = 10_000;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget);
    }

    private static final class Check extends PairedCheck {
        private final Map<@Nullable Object, Tokens> acquired = new HashMap<>();
        private final Map<@Nullable Object, Tokens> accepted = new HashMap<>();

        Check(Budget budget) {
            super(new ViolationCollector(NAME, budget));
        }

        @Override
        protected void step(Operation operation, OperationPair call) {
            if (operation.f().equals("release") || call.outcome() != Operation.Type.OK) {
                return;
            }
            boolean acquire = operation.f().equals("acquire");
            Tokens tokens = (acquire ? acquired : accepted)
                    .computeIfAbsent(call.response().key(), key -> new Tokens(findings, acquire));
            Long token = token(call.response());
            if (token == null) {
                if (acquire) {
                    findings.malformed(call.response(), "it has no fencing token; record it as the value");
                }
            } else if (operation.type() == Operation.Type.INVOKE) {
                tokens.onInvoke(call);
            } else {
                tokens.onComplete(call, token);
            }
        }

        @Override
        protected CheckResult result() {
            long issued = acquired.values().stream().mapToLong(Tokens::count).sum();
            long uses = accepted.values().stream().mapToLong(Tokens::count).sum();
            record Details(long tokens, long accepted) {}
            findings.guarantee("fencing-token-order").checked(issued + uses);
            return findings.result(
                    new Details(issued, uses),
                    issued + uses == 0 ? "no operation has a fencing token" : null,
                    Formats.count(issued, "token") + " issued in order, and no stale token in "
                            + Formats.count(uses, "accepted operation"));
        }
    }

    private static @Nullable Long token(Operation operation) {
        if (operation.value() instanceof Long token && operation.f().equals("acquire")) {
            return token;
        }
        return operation.value() instanceof Map<?, ?> map && map.get("token") instanceof Long token ? token : null;
    }

    /**
     * Checks the tokens of one lock or one resource in real-time order: a call must not have a lower token than a call
     * that completed before it was invoked.
     */
    private static final class Tokens {
        private final ViolationCollector findings;
        private final boolean issued;
        private final NavigableMap<Long, OperationPair> firstWith = new TreeMap<>();
        private final Map<Integer, OperationPair> highestAtInvocation = new HashMap<>();
        private @Nullable OperationPair highest;
        private int inFlight;
        private long count;

        /**
         * Creates a tracker for the fencing tokens of one lock or one resource.
         *
         * @param issued true for the tokens that a lock issued, which must be unique; false for those that a resource
         *     accepted
         */
        Tokens(ViolationCollector findings, boolean issued) {
            this.findings = findings;
            this.issued = issued;
        }

        long count() {
            return count;
        }

        void onInvoke(OperationPair call) {
            if (highest != null) {
                highestAtInvocation.put(call.invocation().process(), highest);
            }
            inFlight++;
        }

        void onComplete(OperationPair call, long token) {
            OperationPair before = highestAtInvocation.remove(call.invocation().process());
            inFlight--;
            count++;
            OperationPair duplicate = issued ? firstWith.putIfAbsent(token, call) : null;
            if (duplicate != null) {
                add(Anomaly.of("token-reused"), "Fencing token reused", call, duplicate);
            } else if (before != null && token < tokenOf(before)) {
                if (issued) {
                    add(Anomaly.of("token-decreased"), "Fencing token decreased", call, before);
                } else {
                    add(Anomaly.of("stale-token-accepted"), "Stale fencing token accepted", call, before);
                }
            }
            if (highest == null || token > tokenOf(highest)) {
                highest = call;
            }
            while (firstWith.size() > RECENT_TOKENS && belowAllCallsInFlight(firstWith.firstKey())) {
                firstWith.pollFirstEntry();
            }
        }

        /** Returns whether any call that returns this token from now on is reported even if the token is forgotten. */
        private boolean belowAllCallsInFlight(long token) {
            return highestAtInvocation.size() == inFlight
                    && highestAtInvocation.values().stream().allMatch(before -> token < tokenOf(before));
        }

        private static long tokenOf(OperationPair call) {
            Long token = token(call.response());
            return token == null ? Long.MIN_VALUE : token;
        }

        private void add(Anomaly anomaly, String heading, OperationPair call, OperationPair earlier) {
            Operation previous = earlier.response();
            Operation operation = call.response();
            findings.add(
                    anomaly,
                    heading + ": " + operation.describeProcess() + (issued ? " acquired" : " used") + " token "
                            + tokenOf(call)
                            + Formats.at(operation.time()) + ", but " + previous.describeProcess() + " had already"
                            + (issued ? " acquired" : " used") + " token " + tokenOf(earlier)
                            + Formats.at(previous.time()),
                    List.of(earlier.invocation(), previous, call.invocation(), operation),
                    Map.of());
        }
    }
}
