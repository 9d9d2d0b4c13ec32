package io.schism.api.spi.application;

import io.schism.api.application.ReferenceReplica;
import io.schism.api.spi.application.ApplicationAnomaly.AtIndex;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.statemachine.Route;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;

/**
 * Checks the responses to queries while a reference replica moves through the log. Not thread-safe.
 *
 * <p>Every response must match an index that its node held during the query; otherwise the application is at fault. The
 * response to a linearizable query must also match an index between its call and its return. A stale one is the
 * library's failure if the state machine had not yet received the missing command.
 */
final class QueryWindows {
    static final String MATCHING = "queries-match-state";

    private final ReferenceReplica reference;
    private final ViolationCollector violations;
    private final GuaranteeTally matching;
    private final GuaranteeTally fresh;
    private final Queue<OpenQuery> upcoming = new PriorityQueue<>(
            Comparator.comparingLong(query -> query.served.reply().from()));
    private final List<OpenQuery> open = new ArrayList<>();

    private static final class OpenQuery {
        final ServedCall served;

        /** The index that the response must reflect. */
        final long required;

        /** The last index that the response can reflect. */
        final long last;

        boolean matchesNode;
        boolean matchesWindow;
        String differenceOnNode = "";

        OpenQuery(ServedCall served, long lastBeforeReturn) {
            this.served = served;
            required = served.preceding()
                    .filter(earlier -> served.call().route() == Route.READ)
                    .map(ApplicationHistory.Acknowledged::index)
                    .orElse(CommittedLog.START);
            boolean upToDate =
                    served.reply().from() >= required && !served.reply().installing();
            last = Math.max(served.reply().to(), upToDate ? required : Math.max(required, lastBeforeReturn));
        }
    }

    QueryWindows(ReferenceReplica reference, List<ServedCall> calls, long end, ViolationCollector violations) {
        this.reference = reference;
        this.violations = violations;
        matching = violations.guarantee(MATCHING);
        fresh = violations.guarantee("linearizable-queries");
        // By position in the history, the lowest log index among the commands that were sent from then on.
        NavigableMap<Long, Long> lowestIndex = new TreeMap<>();
        calls.stream()
                .filter(ServedCall::isCommand)
                .forEach(command -> lowestIndex.put(
                        command.pair().invocation().index(), command.reply().to()));
        lowestIndex.put(Long.MAX_VALUE, end + 1);
        long lowest = Long.MAX_VALUE;
        for (Map.Entry<Long, Long> command : lowestIndex.descendingMap().entrySet()) {
            lowest = Math.min(lowest, command.getValue());
            command.setValue(lowest);
        }
        for (ServedCall call : calls) {
            if (!call.isCommand()) {
                upcoming.add(new OpenQuery(
                        call,
                        lowestIndex.higherEntry(call.pair().response().index()).getValue() - 1));
            }
        }
    }

    /** Compares the open queries with the reference, whose current state is that of a range of indexes, inclusive. */
    void check(long first, long last) throws ReferenceReplica.Stopped {
        while (!upcoming.isEmpty() && upcoming.element().served.reply().from() <= last) {
            open.add(upcoming.remove());
        }
        for (Iterator<OpenQuery> queries = open.iterator(); queries.hasNext(); ) {
            OpenQuery query = queries.next();
            compare(
                    query,
                    first <= query.served.reply().to() || query.served.reply().installing(),
                    last >= query.required);
            if ((query.matchesNode && query.matchesWindow) || last >= query.last) {
                queries.remove();
                conclude(query);
            }
        }
    }

    private void compare(OpenQuery query, boolean heldByNode, boolean inWindow) throws ReferenceReplica.Stopped {
        if (!heldByNode && !inWindow) {
            return;
        }
        ServedCall served = query.served;
        Optional<String> difference =
                reference.difference(served.call().request(), served.reply().response());
        query.matchesNode |= heldByNode && difference.isEmpty();
        query.matchesWindow |= inWindow && difference.isEmpty();
        if (heldByNode) {
            query.differenceOnNode = difference.orElse("");
        }
    }

    private void conclude(OpenQuery query) {
        ServedCall served = query.served;
        ApplicationReply reply = served.reply();
        matching.checked();
        fresh.checked(served.call().route() == Route.READ ? 1 : 0);
        if (!query.matchesNode) {
            violations.add(
                    ApplicationAnomaly.RESPONSE_DIVERGED.of(""),
                    "Response diverged at index " + Math.max(0, reply.to()) + ": " + served.describe()
                            + (reply.installing() ? ", during a snapshot install," : "") + " returned "
                            + query.differenceOnNode
                            + (reply.from() == reply.to()
                                    ? "."
                                    : ", and matches no other index since " + Math.max(0, reply.from()) + "."),
                    served.pair().operations(),
                    new AtIndex(reply.to()));
        } else if (!query.matchesWindow) {
            boolean overtook = reply.to() >= query.required && !reply.installing();
            violations.add(
                    overtook ? ApplicationAnomaly.STALE_READ.of("") : Anomaly.STALE_READ,
                    "Stale read: " + served.describe() + " returned "
                            + reply.response().describe() + " from index " + Math.max(0, reply.from()) + ", but "
                            + ApplicationHistory.describe(
                                    served.preceding().orElseThrow().pair(), served.times())
                            + " had already returned index "
                            + query.required + "."
                            + (overtook
                                    ? " The state machine had received that command, but had not finished it."
                                    : ""),
                    served.withPreceding(),
                    new AtIndex(reply.from()));
        }
    }
}
