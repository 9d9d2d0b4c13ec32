package io.schism.checkers.lock;

import io.schism.checkers.Amounts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Findings;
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
        Findings findings = new Findings(NAME, budget);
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
                tokens.begins(i);
                continue;
            }
            Long token = operation.type() == Operation.Type.OK ? token(operation) : null;
            tokens.ends(i, token);
            if (token == null && acquire && operation.type() == Operation.Type.OK) {
                findings.unfit(operation, "it has no fencing token; record it as the value");
            }
        }
        long handedOut = acquired.values().stream().mapToLong(Tokens::count).sum();
        long uses = accepted.values().stream().mapToLong(Tokens::count).sum();
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        details.put("tokens", handedOut);
        details.put("accepted", uses);
        return findings.result(
                details,
                handedOut + uses == 0 ? "no operation has a fencing token" : null,
                Amounts.count(handedOut, "token") + " issued in order, and no stale token in "
                        + Amounts.count(uses, "accepted operation"));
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
        private final Findings findings;
        private final boolean handedOut;
        private final Map<Long, Integer> firstWith = new HashMap<>();
        private final Map<Integer, Integer> highestWhenBegun = new HashMap<>();
        private int highest = History.NONE;
        private long count;

        /**
         * @param handedOut whether a lock issued these tokens, in which case they must be unique
         */
        Tokens(History history, Findings findings, boolean handedOut) {
            this.history = history;
            this.findings = findings;
            this.handedOut = handedOut;
        }

        long count() {
            return count;
        }

        void begins(int position) {
            highestWhenBegun.put(history.get(position).process(), highest);
        }

        void ends(int position, @Nullable Long token) {
            Integer before = highestWhenBegun.remove(history.get(position).process());
            if (token == null) {
                return;
            }
            count++;
            Integer twin = firstWith.putIfAbsent(token, position);
            if (handedOut && twin != null) {
                add("token-reused", "Fencing token reused", position, twin);
            } else if (before != null && before != History.NONE && token < tokenAt(before)) {
                if (handedOut) {
                    add("token-decreased", "Fencing token decreased", position, before);
                } else {
                    add("stale-token-accepted", "Stale fencing token accepted", position, before);
                }
            }
            if (highest == History.NONE || token > tokenAt(highest)) {
                highest = position;
            }
        }

        private long tokenAt(int position) {
            Long token = token(history.get(position));
            return token == null ? Long.MIN_VALUE : token;
        }

        private void add(String title, String anomaly, int position, int earlier) {
            Operation previous = history.get(earlier);
            Operation operation = history.get(position);
            findings.add(
                    title,
                    anomaly + ": " + operation.describeProcess() + (handedOut ? " acquired" : " used") + " token "
                            + tokenAt(position)
                            + Amounts.at(operation.time()) + ", but " + previous.describeProcess() + " had already"
                            + (handedOut ? " acquired" : " used") + " token " + tokenAt(earlier)
                            + Amounts.at(previous.time()),
                    List.of(
                            history.get(history.pairOf(earlier)),
                            history.get(earlier),
                            history.get(history.pairOf(position)),
                            operation),
                    Map.of());
        }
    }
}
