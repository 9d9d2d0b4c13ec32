package io.schism.cli.internal.check;

import static java.util.Map.entry;

import io.schism.checkers.CheckResult;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Unmodeled;
import io.schism.checkers.linear.Linearizable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * The parts of a history that a checker interprets.
 *
 * @param operations the operation names; empty if the checker itself rejects an operation that it does not know
 * @param withoutArgument the operations whose argument the checker does not read
 * @param withoutResult the operations whose result the checker does not read
 * @param fields the {@linkplain Operation#extras extra fields} that the checker reads
 */
record Vocabulary(List<String> operations, Set<String> withoutArgument, Set<String> withoutResult, Set<String> fields) {
    private static final Vocabulary SELF_CHECKING = of();
    private static final Vocabulary ADDITIONS =
            of("add", "read").noArgument("read").noResult("add");
    private static final Vocabulary QUEUE = of("enqueue", "dequeue").noResult("enqueue");
    private static final Vocabulary MONOTONIC =
            of("read", "get", "inc", "add", "add-and-get", "generate", "write", "put");

    /** By the name of a model or checker. */
    private static final Map<String, Vocabulary> ALL = Map.ofEntries(
            entry("register", of("read", "write").noArgument("read").noResult("write")),
            entry("cas-register", of("read", "write", "cas").noArgument("read").noResult("write", "cas")),
            entry("versioned-register", of("read", "write", "cas", "write-at-version")),
            entry(
                    "kv",
                    of("get", "put", "delete", "append", "cas", "read", "write")
                            .noArgument("get", "read", "delete")
                            .noResult("put", "write", "delete", "append", "cas")),
            entry(
                    "mutex",
                    of("acquire", "release").noArgument("acquire", "release").noResult("acquire", "release")),
            entry("fencing-lock", of("acquire", "release")),
            entry("lock", of("acquire", "release", "check", "use")),
            entry("fencing", of("acquire", "release", "check", "use", "write")),
            entry(
                    "set",
                    of("add", "remove", "contains", "read").noArgument("read").noResult("add", "remove")),
            entry("set-full", ADDITIONS),
            entry("final-set", ADDITIONS),
            entry(
                    "convergent-set",
                    of("add", "broadcast", "read").noArgument("read").noResult("add", "broadcast")),
            entry("counter", of("add", "read", "add-and-get").noArgument("read").noResult("add")),
            entry("counter-bounds", ADDITIONS),
            entry("convergent-counter", ADDITIONS),
            entry("fifo-queue", QUEUE),
            entry("unordered-queue", QUEUE),
            entry("total-queue", of("enqueue", "dequeue", "drain").noResult("enqueue")),
            entry("bank", of("transfer", "read").noArgument("read").noResult("transfer")),
            entry("unique-ids", of("generate")),
            entry("echo", of("echo")),
            entry("long-fork", of("txn", "read", "write")),
            entry("monotonic", MONOTONIC),
            entry("monotonic-session", MONOTONIC),
            entry("election", of("observe", "read", "campaign", "resign", "depose")),
            entry("saga", of("place", "settle", "inspect")),
            entry("pipeline-order", of("append", "read")),
            entry(
                    "log",
                    new Vocabulary(
                            List.of("send", "poll", "txn", "assign", "subscribe", "crash", "debug-topic-partitions"),
                            Set.of(),
                            Set.of(),
                            Set.of("rebalance-log", "seek-to-beginning?"))));

    /** Returns the vocabulary of a model or checker of the catalog. */
    static Vocabulary ofModel(String name) {
        return ALL.getOrDefault(name, SELF_CHECKING);
    }

    /** Returns the vocabulary of the first checker that contributed to the result of a workload and has one. */
    static Vocabulary ofResult(CheckResult result) {
        return Stream.concat(result.parts().stream(), Stream.of(result))
                .map(part -> part.details(Linearizable.Details.class)
                        .map(Linearizable.Details::model)
                        // The checker counter-bounds reports under the name of the linearizable model.
                        .orElse(part.checker().equals("counter") ? "counter-bounds" : part.checker()))
                .filter(ALL::containsKey)
                .findFirst()
                .map(Vocabulary::ofModel)
                .orElse(SELF_CHECKING);
    }

    private static Vocabulary of(String... operations) {
        return new Vocabulary(List.of(operations), Set.of(), Set.of(), Set.of());
    }

    private Vocabulary noArgument(String... names) {
        return new Vocabulary(operations, Set.of(names), withoutResult, fields);
    }

    private Vocabulary noResult(String... names) {
        return new Vocabulary(operations, withoutArgument, Set.of(names), fields);
    }

    /** Returns the names of the operations in the history that the checker does not know. */
    SortedSet<String> unknownOperations(HistoryProfile history) {
        SortedSet<String> names = history.names();
        names.removeIf(name -> operations.isEmpty() || operations.contains(name));
        return names;
    }

    /** Returns the fields, arguments and results in the history that the checker does not read. */
    List<Unmodeled> unmodeled(HistoryProfile history) {
        List<Unmodeled> found = new ArrayList<>();
        history.fields().forEach((name, first) -> {
            if (!fields.contains(name)) {
                found.add(Unmodeled.field(name, location(first)));
            }
        });
        for (String f : history.names()) {
            history.firstArgument(f)
                    .filter(first -> withoutArgument.contains(f))
                    .ifPresent(first -> found.add(Unmodeled.part(f, "argument", first.value(), location(first))));
            history.firstResult(f)
                    .filter(first -> withoutResult.contains(f))
                    .ifPresent(first -> found.add(Unmodeled.part(f, "result", first.value(), location(first))));
        }
        return found;
    }

    private static String location(Operation operation) {
        return "operation " + operation.index();
    }
}
