package io.schism.checkers.bench;

import io.schism.checkers.bench.Clients.Load;
import io.schism.checkers.bench.Registers.Writes;
import io.schism.checkers.bench.Transactions.Mode;
import io.schism.checkers.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates long histories for tests. A name such as {@code cas-1m-k1000-p20-stale} determines a history
 * completely. It has these parts, of which only the first two are required:
 *
 * <ol>
 *   <li>the workload: {@code cas} (a register with five values), {@code register} (the same without compare-and-set),
 *       {@code uniq} (a register with unique values), or transactions on lists ({@code append}) or registers
 *       ({@code rw});
 *   <li>the number of requests, such as {@code 200}, {@code 10k} or {@code 1m};
 *   <li>{@code k100}: the number of independent registers, 1 by default;
 *   <li>{@code p20}: the number of concurrent processes, 10 by default;
 *   <li>{@code busy}: register clients are busy 90% of the time instead of 50%, as transaction clients always are;
 *   <li>{@code info1} and {@code fail5}: the percentages of indeterminate and rejected requests;
 *   <li>an anomaly near the end: {@code stale}, or for transactions any {@link Anomaly}. Without one, the history is
 *       valid.
 * </ol>
 */
public final class GeneratedHistories {
    private static final Pattern NAME = Pattern.compile("(?<workload>cas|register|uniq|append|rw)"
            + "-(?<requests>\\d+)(?<unit>[km]?)(?:-k(?<keys>\\d+))?(?:-p(?<processes>\\d+))?(?<busy>-busy)?"
            + "(?:-info(?<info>[\\d.]+))?(?:-fail(?<fail>[\\d.]+))?(?:-(?<anomaly>[a-z]\\w*))?");

    private GeneratedHistories() {}

    /**
     * Passes each operation of the named history to a consumer.
     *
     * @throws IllegalArgumentException if the name is malformed
     */
    public static void generate(String name, Consumer<Operation> history) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw malformed(name);
        }
        String workload = parts.group("workload");
        String anomaly = parts.group("anomaly");
        boolean transactional = workload.equals("append") || workload.equals("rw");
        if (transactional ? parts.group("keys") != null : anomaly != null && !anomaly.equals("stale")) {
            throw malformed(name);
        }
        int unit = switch (parts.group("unit")) {
            case "k" -> 1_000;
            case "m" -> 1_000_000;
            default -> 1;
        };
        Load load = new Load(
                Integer.parseInt(parts.group("requests")) * unit,
                (int) number(parts, "processes", "10"),
                transactional || parts.group("busy") != null ? 0.1 : 1,
                number(parts, "info", "0") / 100,
                number(parts, "fail", "0") / 100);
        // An invalid history differs from the valid one of the same name only by its anomaly.
        long seed = name.substring(0, anomaly == null ? name.length() : parts.start("anomaly") - 1)
                .hashCode();

        if (transactional) {
            Mode mode = Mode.valueOf(workload.toUpperCase(Locale.ROOT));
            Consumer<Operation> consumer = anomaly == null
                    ? history
                    : inserting(Anomaly.valueOf(anomaly.toUpperCase(Locale.ROOT)), mode, load, history);
            Clients.run(new Transactions(mode), load, seed, consumer);
            return;
        }
        Writes writes = switch (workload) {
            case "cas" -> Writes.REPEATED;
            case "register" -> Writes.REPEATED_WITHOUT_CAS;
            default -> Writes.UNIQUE;
        };
        Registers registers = new Registers((int) number(parts, "keys", "1"), writes);
        if (anomaly == null) {
            Clients.run(registers, load, seed, history);
            return;
        }
        List<Operation> operations = new ArrayList<>();
        Clients.run(registers, load, seed, operations::add);
        StaleRead.inject(operations);
        operations.forEach(history);
    }

    /** Returns a consumer that inserts an anomaly after nine tenths of the operations and renumbers the rest. */
    private static Consumer<Operation> inserting(Anomaly anomaly, Mode mode, Load load, Consumer<Operation> history) {
        long insertAt = 2L * load.requests() * 9 / 10;
        long[] next = {0};
        return operation -> {
            if (operation.index() == insertAt) {
                for (Operation inserted : anomaly.operations(mode, operation.time())) {
                    history.accept(inserted.withIndex(next[0]++));
                }
            }
            history.accept(operation.withIndex(next[0]++));
        };
    }

    private static double number(Matcher parts, String group, String otherwise) {
        return Double.parseDouble(Objects.requireNonNullElse(parts.group(group), otherwise));
    }

    private static IllegalArgumentException malformed(String name) {
        return new IllegalArgumentException(
                name + " does not describe a history; use a name such as cas-10k-k10-p20-info1-stale or append-1m-g2");
    }
}
