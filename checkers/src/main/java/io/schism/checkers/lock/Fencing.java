package io.schism.checkers.lock;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
 * <p>The anomalies are {@code token-reused}, {@code token-decreased} and {@code stale-token-accepted}. Runs in one pass
 * and ignores the time budget.
 */
public final class Fencing implements Checker {
    private static final String NAME = "fencing";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        ViolationCollector findings = new ViolationCollector(NAME, budget);
        Map<@Nullable Object, Tokens> acquired = new HashMap<>();
        Map<@Nullable Object, Tokens> accepted = new HashMap<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient() || operation.f().equals("release")) {
                continue;
            }
            boolean acquire = operation.f().equals("acquire");
            Tokens tokens = (acquire ? acquired : accepted)
                    .computeIfAbsent(operation.key(), key -> new Tokens(history, findings, acquire));
            if (operation.type() == Operation.Type.INVOKE) {
                tokens.onInvoke(i);
                continue;
            }
            Long token = operation.type() == Operation.Type.OK ? token(operation) : null;
            tokens.onComplete(i, token);
            if (token == null && acquire && operation.type() == Operation.Type.OK) {
                findings.malformed(operation, "it has no fencing token; record it as the value");
            }
        }
        long issued = acquired.values().stream().mapToLong(Tokens::count).sum();
        long uses = accepted.values().stream().mapToLong(Tokens::count).sum();
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("tokens", issued);
        details.put("accepted", uses);
        return findings.result(
                details,
                issued + uses == 0 ? "no operation has a fencing token" : null,
                Formats.count(issued, "token") + " issued in order, and no stale token in "
                        + Formats.count(uses, "accepted operation"));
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
        private final History history;
        private final ViolationCollector findings;
        private final boolean issued;
        private final Map<Long, Integer> firstWith = new HashMap<>();
        private final Map<Integer, Integer> highestAtInvocation = new HashMap<>();
        private int highest = History.NONE;
        private long count;

        /**
         * Creates a tracker for the fencing tokens of one lock or one resource.
         *
         * @param issued true for the tokens that a lock issued, which must be unique; false for those that a resource
         *     accepted
         */
        Tokens(History history, ViolationCollector findings, boolean issued) {
            this.history = history;
            this.findings = findings;
            this.issued = issued;
        }

        long count() {
            return count;
        }

        void onInvoke(int index) {
            highestAtInvocation.put(history.get(index).process(), highest);
        }

        void onComplete(int index, @Nullable Long token) {
            Integer before = highestAtInvocation.remove(history.get(index).process());
            if (token == null) {
                return;
            }
            count++;
            Integer duplicate = firstWith.putIfAbsent(token, index);
            if (issued && duplicate != null) {
                add("token-reused", "Fencing token reused", index, duplicate);
            } else if (before != null && before != History.NONE && token < tokenAt(before)) {
                if (issued) {
                    add("token-decreased", "Fencing token decreased", index, before);
                } else {
                    add("stale-token-accepted", "Stale fencing token accepted", index, before);
                }
            }
            if (highest == History.NONE || token > tokenAt(highest)) {
                highest = index;
            }
        }

        private long tokenAt(int index) {
            Long token = token(history.get(index));
            return token == null ? Long.MIN_VALUE : token;
        }

        private void add(String title, String anomaly, int index, int earlier) {
            Operation previous = history.get(earlier);
            Operation operation = history.get(index);
            findings.add(
                    title,
                    anomaly + ": " + operation.describeProcess() + (issued ? " acquired" : " used") + " token "
                            + tokenAt(index)
                            + Formats.at(operation.time()) + ", but " + previous.describeProcess() + " had already"
                            + (issued ? " acquired" : " used") + " token " + tokenAt(earlier)
                            + Formats.at(previous.time()),
                    List.of(
                            history.get(history.pairOf(earlier)),
                            history.get(earlier),
                            history.get(history.pairOf(index)),
                            operation),
                    Map.of());
        }
    }
}
