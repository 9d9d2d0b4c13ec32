package io.schism.checkers.lock;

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
 * Fencing tokens protect what a lock guards: each acquire gets a greater token than the one before it, and the guarded resource accepts no
 * operation with a token once it has accepted one with a greater token.
 *
 * <p>Operations: {@code acquire}, {@code ok} with the token, an integer or a map {@code {"token": n}}; any other name but {@code release},
 * {@code ok} with a map {@code {"token": n, …}}, is an operation that the resource accepted. Each key is a lock and a resource of its own.
 * {@code info} and {@code fail} show no token and are left aside. Anomalies: {@code token-reused}, {@code token-went-back},
 * {@code stale-token-accepted}. Where a token came from is not asked: a resource can only compare. One pass; ignores the time budget.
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
                handedOut + uses == 0 ? "no operation shows a fencing token" : null,
                handedOut + " tokens were handed out in order, and none of " + uses + " accepted operations was stale");
    }

    private static @Nullable Long token(Operation operation) {
        if (operation.value() instanceof Long token && operation.f().equals("acquire")) {
            return token;
        }
        return operation.value() instanceof Map<?, ?> map && map.get("token") instanceof Long token ? token : null;
    }

    /**
     * The tokens of one lock, or of one guarded resource, in the order of real time: what began after another had ended must not show a
     * smaller one.
     */
    private static final class Tokens {
        private final History history;
        private final Findings findings;
        private final boolean handedOut;
        private final Map<Long, Integer> firstWith = new HashMap<>();
        private final Map<Integer, Integer> highestWhenBegun = new HashMap<>();
        private int highest = History.NONE;
        private long count;

        /** {@code handedOut}: a lock gave these tokens, so they must all differ. */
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
                add("token-reused", position, twin, "got token " + token + ", which was handed out before to process ");
            } else if (before != null && before != History.NONE && token < tokenAt(before)) {
                if (handedOut) {
                    add(
                            "token-went-back",
                            position,
                            before,
                            "got token " + token + " after token " + tokenAt(before) + " was handed out to process ");
                } else {
                    add(
                            "stale-token-accepted",
                            position,
                            before,
                            "was let in with token " + token + " after token " + tokenAt(before)
                                    + " was accepted from process ");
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

        private void add(String title, int position, int earlier, String what) {
            Operation operation = history.get(position);
            findings.add(
                    title,
                    "process " + operation.process() + " " + what
                            + history.get(earlier).process(),
                    List.of(
                            history.get(history.pairOf(earlier)),
                            history.get(earlier),
                            history.get(history.pairOf(position)),
                            operation),
                    Map.of());
        }
    }
}
