package io.schism.checkers.history;

import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.IOException;
import java.io.Reader;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the text format of PolySI, Plume and AWDIT: one {@code r(key,value,session,transaction)} or {@code w(…)} per
 * line. Transaction -1 holds the steps of aborted transactions. The format has session order but no real-time order.
 */
final class PlumeSource implements OperationSource {
    private static final String NUMBER = "\\s*(-?\\d{1,40})\\s*";
    private static final Pattern STEP =
            Pattern.compile("([rw])\\(" + String.join(",", NUMBER, NUMBER, NUMBER, NUMBER) + "\\)");

    private static final Long INITIAL = 0L;
    private static final Long ABORTED = -1L;

    private final Iterator<Operation> operations;
    private boolean writesInitial;

    /**
     * Identifies a transaction. All aborted writes have the transaction number -1, so {@code line}, their line number
     * in the file, distinguishes them. For other steps, {@code line} is 0.
     */
    private record Id(Object session, Object transaction, long line) {}

    PlumeSource(String name, Reader in, Processes processes) throws IOException {
        Map<Id, List<Object>> transactions = new LinkedHashMap<>();
        Lines lines = new Lines(name, in);
        for (String line = lines.next(); line != null; line = lines.next()) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            Matcher step = STEP.matcher(line.strip());
            if (!step.matches()) {
                throw MalformedHistoryException.at(
                        name,
                        lines.number(),
                        1,
                        "expected r(key,value,session,transaction) or w(…), with integers"
                                + Format.hintAt(transactions.size()));
            }
            boolean write = step.group(1).equals("w");
            Object value = number(step.group(3));
            Object transaction = number(step.group(5));
            boolean aborted = transaction.equals(ABORTED);
            writesInitial |= write && !aborted && value.equals(INITIAL);
            if (write || !aborted) {
                transactions
                        .computeIfAbsent(
                                new Id(number(step.group(4)), transaction, aborted ? lines.number() : 0),
                                id -> new ArrayList<>())
                        .add(Arrays.asList(write ? "w" : "r", number(step.group(2)), value));
            }
        }
        List<Operation> all = new ArrayList<>();
        transactions.forEach((id, steps) -> all.add(new Operation(
                all.size(),
                -1,
                processes.named(id.session()),
                id.transaction().equals(ABORTED) ? Operation.Type.FAIL : Operation.Type.OK,
                "txn",
                null,
                steps,
                null)));
        operations = all.iterator();
    }

    private static Object number(String digits) {
        return digits.length() <= 18 ? Long.valueOf(digits) : OperationJson.Values.exact(new BigInteger(digits));
    }

    @Override
    public @Nullable Operation next() {
        return operations.hasNext() ? operations.next() : null;
    }

    @Override
    public void describe(Assumptions assumptions) {
        assumptions.noRealTime();
        assumptions.note("Read as the text format of PolySI and Plume: r(key,value,session,transaction)");
        if (!writesInitial) {
            assumptions.initial(INITIAL);
        }
    }
}
