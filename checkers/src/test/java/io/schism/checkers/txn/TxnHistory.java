package io.schism.checkers.txn;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds transaction histories from a compact notation. A line has a process, a type and micro-operations. The types
 * are {@code >} (invoke), {@code +} (ok), {@code -} (fail) and {@code ?} (info). {@code ax1} appends 1 to x and
 * {@code wx1} writes 1 to x. {@code rx}, {@code rx1} and {@code rx[1,2]} read null, 1 and a list from x.
 */
final class TxnHistory {
    private TxnHistory() {}

    static History of(String... lines) {
        List<Operation> operations = new ArrayList<>();
        for (String line : lines) {
            String[] tokens = line.strip().split(" +");
            Operation.Type type = switch (tokens[1]) {
                case ">" -> Operation.Type.INVOKE;
                case "+" -> Operation.Type.OK;
                case "-" -> Operation.Type.FAIL;
                default -> Operation.Type.INFO;
            };
            List<Object> mops = new ArrayList<>();
            for (String token : Arrays.asList(tokens).subList(2, tokens.length)) {
                mops.add(mop(token));
            }
            operations.add(new Operation(
                    operations.size(),
                    operations.size() * 1_000L,
                    Integer.parseInt(tokens[0]),
                    type,
                    "txn",
                    null,
                    mops,
                    null));
        }
        return History.of(operations);
    }

    /** Runs the transactions one after another, each in its own process, so there are no process edges. */
    static History sequential(String... transactions) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < transactions.length; i++) {
            lines.add(i + " > " + transactions[i].replaceAll("(r[a-z])\\S*", "$1"));
            lines.add(i + " + " + transactions[i]);
        }
        return of(lines.toArray(String[]::new));
    }

    /** Runs all transactions concurrently, each in its own process. */
    static History concurrent(String... transactions) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < transactions.length; i++) {
            lines.add(i + " > " + transactions[i].replaceAll("(r[a-z])\\S*", "$1"));
        }
        for (int i = 0; i < transactions.length; i++) {
            lines.add(i + " + " + transactions[i]);
        }
        return of(lines.toArray(String[]::new));
    }

    private static List<@Nullable Object> mop(String token) {
        String f = token.startsWith("a") ? "append" : token.substring(0, 1);
        return Arrays.asList(f, token.substring(1, 2), value(token.substring(2)));
    }

    private static @Nullable Object value(String text) {
        if (text.isEmpty()) {
            return null;
        }
        if (!text.startsWith("[")) {
            return Long.valueOf(text);
        }
        List<Object> list = new ArrayList<>();
        for (String element : text.substring(1, text.length() - 1).split(",")) {
            if (!element.isEmpty()) {
                list.add(Long.valueOf(element));
            }
        }
        return list;
    }
}
