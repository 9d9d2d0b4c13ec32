package io.schism.api.spi.application;

import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.CommittedEntry;
import io.schism.api.spi.application.ApplicationAnomaly.AtIndex;
import io.schism.api.spi.application.ApplicationHistory.NodeReported;
import io.schism.api.spi.application.ApplicationHistory.ServedCall;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.OperationPair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that the nodes applied the same log, and that it has the acknowledged commands, in real-time order. The result
 * is the prefix of the log against which states and responses can be checked. Not thread-safe.
 */
final class AgreedLog {
    private final ApplicationHistory history;
    private final ViolationCollector violations;
    private final NavigableMap<Long, Delivery> commands = new TreeMap<>();
    private final NavigableMap<Long, Set<String>> hashes = new TreeMap<>();
    private final Map<Long, ServedCall> acknowledged = new HashMap<>();
    private final List<CommittedEntry> entries;
    private long end;

    private record Delivery(CommittedEntry entry, NodeReported source) {}

    AgreedLog(ApplicationHistory history, ViolationCollector violations) {
        this.history = history;
        this.violations = violations;
        CommittedLog log = new CommittedLog();
        for (NodeReported reported : history.events) {
            log.add(reported.event());
            if (reported.event() instanceof ReplicaEvent.EntryDelivered delivered
                    && delivered.entry().data().isPresent()) {
                commands.putIfAbsent(delivered.index(), new Delivery(delivered.entry(), reported));
                delivered
                        .command()
                        .ifPresent(hash -> hashes.computeIfAbsent(delivered.index(), index -> new TreeSet<>())
                                .add(hash));
            }
        }
        end = log.end();
        requireNoGap();
        history.events.forEach(this::checkAgreement);
        GuaranteeTally inLog = violations.guarantee("acknowledged-commands-in-log");
        for (ServedCall call : history.served) {
            if (call.isCommand() && call.reply().to() <= end) {
                inLog.checked();
                checkAcknowledged(call);
            }
        }
        checkDuplicates();
        entries = log.take().stream().filter(entry -> entry.index() <= end).toList();
    }

    List<CommittedEntry> entries() {
        return entries;
    }

    /** Returns the last index of the prefix. */
    long end() {
        return end;
    }

    Optional<ServedCall> acknowledgedAt(long index) {
        return Optional.ofNullable(acknowledged.get(index));
    }

    /** Returns the request behind an entry. It is unknown if neither the client nor a node saw both. */
    Optional<ApplicationRequest> requestAt(long index) {
        return acknowledgedAt(index)
                .map(call -> call.call().request())
                .or(() -> hashes.getOrDefault(index, Set.of()).stream()
                        .flatMap(hash -> history.commandsSent.getOrDefault(hash, List.of()).stream())
                        .findFirst()
                        .map(ApplicationHistory::requestOf));
    }

    private void requireNoGap() {
        long needed = LongStream.concat(
                        history.served.stream().mapToLong(call -> call.reply().to()),
                        history.events.stream()
                                .mapToLong(reported -> reported.event().index()))
                .max()
                .orElse(end);
        if (needed > end) {
            violations.unchecked("no node reported log entry " + (end + 1) + ", so the indexes from there to " + needed
                    + " were not checked");
        }
    }

    private void checkAgreement(NodeReported reported) {
        if (reported.event() instanceof ReplicaEvent.IndexReached reached) {
            checkSkipped(reported, reached.previous(), reached.index());
        } else if (reported.event() instanceof ReplicaEvent.EntryDelivered delivered) {
            boolean command = delivered.entry().data().isPresent();
            checkSkipped(reported, delivered.previous(), command ? delivered.index() - 1 : delivered.index());
            if (command && delivered.index() <= end) {
                checkCommand(reported, delivered);
            }
        }
    }

    private void checkSkipped(NodeReported reported, long after, long through) {
        Map.Entry<Long, Delivery> skipped = commands.higherEntry(after);
        if (skipped != null && skipped.getKey() <= Math.min(through, end)) {
            diverged(
                    Anomaly.REPLICAS_DIVERGED,
                    skipped.getValue(),
                    reported,
                    "skipped the command that " + skipped.getValue().source().node() + " applied");
        }
    }

    private void checkCommand(NodeReported reported, ReplicaEvent.EntryDelivered delivered) {
        Delivery first = Objects.requireNonNull(commands.get(delivered.index()));
        boolean changed = !delivered.entry().equals(first.entry());
        String other = first.source().replica();
        if (delivered.previous() >= delivered.index()) {
            diverged(
                    Anomaly.REPLICAS_DIVERGED,
                    first,
                    reported,
                    "applied the entry after index " + delivered.previous());
        } else if (delivered.entry().term() != first.entry().term()) {
            diverged(
                    Anomaly.REPLICAS_DIVERGED,
                    first,
                    reported,
                    "applied an entry of term " + delivered.entry().term() + ", and " + other + " one of term "
                            + first.entry().term());
        } else if (changed && hashes.getOrDefault(delivered.index(), Set.of()).size() > 1) {
            diverged(Anomaly.REPLICAS_DIVERGED, first, reported, "applied another command than " + other);
        } else if (changed) {
            diverged(
                    ApplicationAnomaly.ENTRY_CHANGED.of(""),
                    first,
                    reported,
                    "and " + other
                            + " applied the same entry with different data; the state machine must store and return an entry's data unchanged");
        }
    }

    private void diverged(Anomaly anomaly, Delivery first, NodeReported second, String predicate) {
        long index = first.entry().index();
        violations.addOnNodes(
                anomaly,
                "Logs diverged at index " + index + ": " + second.replica() + " " + predicate + ".",
                List.of(second.node(), first.source().node()),
                new AtIndex(index),
                Math.max(second.time(), first.source().time()));
        violations.unchecked(
                "the nodes applied different logs, so the application was not checked from index " + index);
        end = index - 1;
    }

    private void checkAcknowledged(ServedCall call) {
        long index = call.reply().to();
        String hash = ApplicationWire.hash(call.call().request().payload());
        String claim = call.describe() + " was acknowledged with index " + index;
        ServedCall rival = acknowledged.get(index);
        if (!commands.containsKey(index)
                || !hashes.getOrDefault(index, Set.of(hash)).contains(hash)) {
            violations.add(
                    Anomaly.LOST_WRITE,
                    "Lost write: " + claim + ", but the log has another entry there.",
                    call.pair().operations(),
                    new AtIndex(index));
        } else if (rival != null) {
            violations.add(
                    Anomaly.LOST_WRITE,
                    "Lost write: " + claim + ", and so was " + rival.describe() + ".",
                    Stream.of(rival, call)
                            .flatMap(each -> each.pair().operations().stream())
                            .toList(),
                    new AtIndex(index));
        } else {
            acknowledged.put(index, call);
        }
        call.preceding()
                .filter(earlier -> earlier.index() > index)
                .ifPresent(earlier -> violations.add(
                        Anomaly.WRITE_OUT_OF_ORDER,
                        "Write out of order: " + claim + ", but was sent after "
                                + ApplicationHistory.describe(earlier.pair(), call.times()) + " had returned index "
                                + earlier.index()
                                + ".",
                        call.withPreceding(),
                        new AtIndex(index)));
    }

    /** Commands need not be unique, so a duplicate shows only as more entries than calls. */
    private void checkDuplicates() {
        Map<String, List<Long>> indexes = new LinkedHashMap<>();
        hashes.headMap(end, true)
                .forEach((index, known) ->
                        known.forEach(hash -> indexes.computeIfAbsent(hash, first -> new ArrayList<>())
                                .add(index)));
        indexes.forEach((hash, logged) -> {
            List<OperationPair> calls = history.commandsSent.getOrDefault(hash, List.of());
            long possible = calls.stream()
                    .filter(call -> call.outcome() != Operation.Type.FAIL)
                    .count();
            // An application may also propose commands of its own.
            if (!calls.isEmpty() && logged.size() > possible) {
                Anomaly anomaly = possible == calls.size() ? Anomaly.WRITE_APPLIED_TWICE : Anomaly.FAILED_WRITE_APPLIED;
                OperationPair last = calls.getLast();
                violations.add(
                        anomaly,
                        anomaly.label() + ": the log has "
                                + ApplicationHistory.requestOf(last).describe() + " "
                                + Formats.count(logged.size(), "time") + ", but " + Formats.count(possible, "such call")
                                + " can have taken effect.",
                        last.operations(),
                        new AtIndex(logged.getLast()));
            }
        });
    }
}
