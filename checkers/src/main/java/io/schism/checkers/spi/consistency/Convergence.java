package io.schism.checkers.spi.consistency;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.CheckerCatalog;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import io.schism.checkers.spi.history.Literal;
import io.schism.checkers.spi.history.OperationPair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks what every guarantee of a built-in workload demands, even if it allows stale reads:
 *
 * <ul>
 *   <li>Every read returns what clients had written, and no element twice.
 *   <li>The last reads of each key, on every node, reflect all acknowledged writes. A stale one is a violation only if
 *       it is <em>settled</em>: invoked at least {@link #SETTLE_TIME} after the last write and the last fault.
 *       Otherwise the verdict is unknown. A settled read returns no write of an aborted transaction, and agrees
 *       with the other settled reads on the order of the transactions' writes.
 *   <li>The writes, successful compare-and-sets and last reads of a {@link Shape#REGISTER} are linearizable.
 * </ul>
 *
 * <p>Earlier stale reads are only counted. Keys must start empty.
 *
 * @param dirtyReads whether a transaction may read uncommitted writes. If not, an indeterminate append that was read
 *     counts as acknowledged.
 */
public record Convergence(Shape shape, boolean dirtyReads) implements Checker {
    /** How long replicas have to converge. */
    public static final Duration SETTLE_TIME = Duration.ofSeconds(10);

    private static final String NAME = "convergence";

    /** The details of a result. For registers, whose values repeat, {@code staleReads} is a lower bound. */
    record Details(long staleReads, long lastReads) {}

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        Pass pass = new Pass(shape, dirtyReads, FaultTimeline.of(history), new ViolationCollector(NAME, budget));
        for (int i = 0; i < history.size(); i++) {
            pass.accept(history, i);
        }
        CheckResult reads = pass.result();
        return shape == Shape.REGISTER && reads.verdict() != Verdict.INVALID
                ? withLinearizableWrites(reads, history, pass.lastReads(), budget)
                : reads;
    }

    private static CheckResult withLinearizableWrites(
            CheckResult reads, History history, List<LastRead> last, Budget budget) {
        CheckResult writes = writesAnd(LastRead::settled, history, last, budget);
        if (writes.verdict() == Verdict.INVALID) {
            return writes.withChecker(NAME)
                    .withDetails(reads.details(Details.class).orElseThrow());
        }
        if (writes.verdict() == Verdict.VALID && !last.stream().allMatch(LastRead::settled)) {
            writes = writesAnd(read -> true, history, last, budget);
        }
        return writes.verdict() == Verdict.VALID
                ? reads
                : reads.withUnchecked(List.of("the order of the writes was not verified: " + writes.reason()));
    }

    /** Checks the linearizability of the writes and some last reads. A failed compare-and-set may be a stale read. */
    private static CheckResult writesAnd(
            Predicate<LastRead> reads, History history, List<LastRead> last, Budget budget) {
        Set<Long> kept = new HashSet<>();
        last.stream()
                .filter(reads)
                .forEach(read -> kept.add(read.call().invocation().index()));
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            Operation operation = history.get(i);
            if (!operation.ofClient()) {
                operations.add(operation);
                continue;
            }
            OperationPair call = call(history, i);
            if (operation.f().equals("read")
                    ? kept.contains(call.invocation().index())
                    : call.outcome() != Operation.Type.FAIL) {
                operations.add(operation);
            }
        }
        return CheckerCatalog.named("cas-register", CheckerOptions.ofDefaults()).check(History.of(operations), budget);
    }

    private static OperationPair call(History history, int position) {
        int other = history.pairOf(position);
        if (other == History.NONE) {
            return new OperationPair(history.get(position), null);
        }
        return new OperationPair(history.get(Math.min(position, other)), history.get(Math.max(position, other)));
    }

    /** What the keys hold, and whether transactions access them. */
    public enum Shape {
        REGISTER,
        SET,
        COUNTER,
        LIST_APPEND,
        RW_REGISTER;

        /** Returns whether the operations are transactions. */
        public boolean transactional() {
            return this == LIST_APPEND || this == RW_REGISTER;
        }

        private KeyWrites newKey() {
            return switch (this) {
                case REGISTER, RW_REGISTER -> new KeyWrites.Cell();
                case SET, LIST_APPEND -> new KeyWrites.Elements();
                case COUNTER -> new KeyWrites.Sum();
            };
        }

        private boolean wellFormed(@Nullable Object result) {
            return result == null
                    || ((this == SET || this == LIST_APPEND) ? result instanceof List : result instanceof Long);
        }
    }

    /** A read or a write of one key. */
    private record Access(
            boolean reads, @Nullable Object key, @Nullable Object value) {
        static List<Access> of(Operation operation) {
            if (operation.f().equals("txn") && operation.value() instanceof List<?> steps) {
                return steps.stream()
                        .map(step -> (List<?>) step)
                        .map(step -> new Access("r".equals(step.get(0)), step.get(1), step.get(2)))
                        .toList();
            }
            Object value = operation.f().equals("cas") && operation.value() instanceof List<?> fromAndTo
                    ? fromAndTo.get(1)
                    : operation.value();
            return List.of(new Access(operation.f().equals("read"), operation.key(), value));
        }
    }

    /** The last read of a key on one node, among those that follow all writes and faults, or are settled. */
    private record LastRead(
            OperationPair call, @Nullable Object value, Optional<KeyWrites.Missed> missed, boolean settled) {}

    /** One pass over a history. Not thread-safe. */
    private static final class Pass {
        private final Shape shape;
        private final boolean dirtyReads;
        private final FaultTimeline faults;
        private final ViolationCollector findings;
        private final Map<@Nullable Object, KeyWrites> keys = new LinkedHashMap<>();
        private final Set<@Nullable Object> acknowledged = new HashSet<>();
        private final Set<Access> aborted = new HashSet<>();
        private final Map<@Nullable Object, Map<String, LastRead>> lastReads = new LinkedHashMap<>();
        private final Set<@Nullable Object> readSinceChange = new HashSet<>();
        private long lastChangeIndex = -1;
        private long quietSinceNanos;
        private long staleReads;

        Pass(Shape shape, boolean dirtyReads, FaultTimeline faults, ViolationCollector findings) {
            this.shape = shape;
            this.dirtyReads = dirtyReads;
            this.faults = faults;
            this.findings = findings;
        }

        void accept(History history, int position) {
            Operation operation = history.get(position);
            if (!operation.ofClient()) {
                if (!operation.f().equals(FaultPeriod.STALL)) {
                    // A fault does not excuse what settled reads have already shown.
                    lastReads.values().forEach(byNode -> byNode.values().removeIf(read -> !read.settled()));
                    changed(operation);
                }
                return;
            }
            OperationPair call = call(history, position);
            if (Access.of(call.invocation()).stream().anyMatch(access -> !access.reads())) {
                lastReads.clear();
                changed(operation);
            }
            // Whether a transaction may observe an aborted one depends on the isolation level.
            boolean observable = call.outcome() != Operation.Type.FAIL || shape.transactional();
            for (Access access : Access.of(operation)) {
                KeyWrites key = keys.computeIfAbsent(access.key(), name -> shape.newKey());
                if (operation.type() == Operation.Type.INVOKE && !access.reads() && observable) {
                    key.invoked(access.value(), call);
                } else if (operation.type() == Operation.Type.OK && access.reads()) {
                    read(key, access, call);
                } else if (operation.type() == Operation.Type.OK) {
                    key.acknowledged(access.value(), call);
                    acknowledged.add(access.key());
                }
                if (shape.transactional() && call.outcome() == Operation.Type.FAIL && !access.reads()) {
                    aborted.add(access);
                }
            }
        }

        /** Records a write or a fault, about whose effect earlier reads say nothing. */
        private void changed(Operation operation) {
            lastChangeIndex = operation.index();
            quietSinceNanos = operation.time();
            readSinceChange.clear();
        }

        private void read(KeyWrites key, Access read, OperationPair call) {
            if (!shape.wellFormed(read.value())) {
                findings.malformed(call.response(), "a read returned a value of the wrong type");
                return;
            }
            boolean last = call.invocation().index() > lastChangeIndex;
            boolean settled = last && settledAt(call.invocation().time());
            Optional<String> impossible =
                    key.impossible(read.value()).or(() -> settled ? abortedWriteIn(read) : Optional.empty());
            if (impossible.isPresent()) {
                Anomaly anomaly = Anomaly.UNEXPECTED_WRITE;
                findings.add(
                        anomaly, message(anomaly, read.key(), call, impossible.get()), call.operations(), Map.of());
                return;
            }
            Optional<KeyWrites.Missed> missed =
                    key.missed(read.value(), call.invocation().index());
            staleReads += missed.isPresent() && !settled ? 1 : 0;
            if (!shape.transactional() || (!dirtyReads && abortedWriteIn(read).isEmpty())) {
                key.observed(read.value(), call);
            }
            if (last) {
                readSinceChange.add(read.key());
                Map<String, LastRead> byNode = lastReads.computeIfAbsent(read.key(), name -> new LinkedHashMap<>());
                byNode.values().removeIf(earlier -> settled && !earlier.settled());
                // A later read, even a correct one, does not excuse a settled one.
                byNode.merge(
                        call.response().origin(),
                        new LastRead(call, read.value(), missed, settled),
                        (earlier, later) ->
                                earlier.settled() && earlier.missed().isPresent() ? earlier : later);
            }
        }

        /**
         * A stall of the harness also stops the nodes or the proxy between them. It must leave half of the time, so that
         * a short one does not excuse a loss.
         */
        private boolean settledAt(long time) {
            long quiet = time - quietSinceNanos;
            return quiet >= SETTLE_TIME.toNanos()
                    && faults.nanosDuring(fault -> !fault.stallsHarness(), quietSinceNanos, time) == 0
                    && quiet - faults.nanosDuring(FaultPeriod::stallsHarness, quietSinceNanos, time)
                            >= SETTLE_TIME.toNanos() / 2;
        }

        /** The values that transactions write to a key are unique, so each identifies its transaction. */
        private Optional<String> abortedWriteIn(Access read) {
            Stream<?> values = read.value() instanceof List<?> list ? list.stream() : Stream.ofNullable(read.value());
            return values.filter(value -> aborted.contains(new Access(false, read.key(), value)))
                    .findFirst()
                    .map(value -> "still returned " + value + ", whose transaction had aborted");
        }

        List<LastRead> lastReads() {
            return lastReads.values().stream()
                    .flatMap(byNode -> byNode.values().stream())
                    .toList();
        }

        CheckResult result() {
            lastReads.forEach((key, byNode) -> report(key, List.copyOf(byNode.values())));
            acknowledged.removeAll(readSinceChange);
            if (!acknowledged.isEmpty()) {
                findings.unchecked("no read of " + Formats.count(acknowledged.size(), "key")
                        + " succeeded after the last write or fault, so a lost write would go unnoticed");
            }
            int count = lastReads().size();
            findings.guarantee(NAME).checked(count);
            return findings.result(
                    new Details(staleReads, count),
                    count == 0 ? "no read succeeded after the last write or fault" : null,
                    Formats.count(count, "last read") + " reflected every acknowledged write");
        }

        private void report(@Nullable Object key, List<LastRead> reads) {
            List<LastRead> stale =
                    reads.stream().filter(read -> read.missed().isPresent()).toList();
            Optional<LastRead> settled =
                    stale.stream().filter(LastRead::settled).findFirst();
            if (settled.isPresent()) {
                boolean lost = stale.size() == reads.size();
                Anomaly anomaly = lost ? Anomaly.LOST_WRITE : Anomaly.REPLICAS_DIVERGED;
                OperationPair call = settled.get().call();
                KeyWrites.Missed missed = settled.get().missed().orElseThrow();
                findings.add(
                        anomaly,
                        message(anomaly, key, call, missed.phrase()) + "; " + stale.size() + " of "
                                + Formats.count(reads.size(), "final read") + " lacked a write after "
                                + SETTLE_TIME.toSeconds() + " s without writes or faults",
                        Stream.of(missed.proof(), call)
                                .flatMap(pair -> pair.operations().stream())
                                .toList(),
                        Map.of("failing", call.response().index()));
            } else if (!stale.isEmpty()) {
                findings.unchecked(OperationLabel.of(stale.get(0).call().response())
                        + " was stale, and the run ended before the replicas had " + SETTLE_TIME.toSeconds()
                        + " s to converge");
            } else if (shape.transactional()) {
                reportConflict(key, reads.stream().filter(LastRead::settled).toList());
            }
        }

        /** Weak isolation levels allow replicas to apply concurrent writes in different orders, but not for good. */
        private void reportConflict(@Nullable Object key, List<LastRead> settled) {
            KeyWrites writes = Objects.requireNonNull(keys.get(key));
            for (LastRead first : settled) {
                for (LastRead second : settled) {
                    if (writes.conflict(first.value(), second.value())) {
                        Anomaly anomaly = Anomaly.REPLICAS_DIVERGED;
                        String phrase = "returned " + Literal.of(second.value()) + ", but "
                                + OperationLabel.of(first.call().response()) + " returned " + Literal.of(first.value())
                                + ", after " + SETTLE_TIME.toSeconds() + " s without writes or faults";
                        findings.add(
                                anomaly,
                                message(anomaly, key, second.call(), phrase),
                                Stream.of(first, second)
                                        .flatMap(read -> read.call().operations().stream())
                                        .toList(),
                                Map.of("failing", second.call().response().index()));
                        return;
                    }
                }
            }
        }

        private String message(Anomaly anomaly, @Nullable Object key, OperationPair read, String phrase) {
            return anomaly.label() + ": " + (shape.transactional() ? "the read of key " + key + " in " : "")
                    + OperationLabel.of(read.response()) + " " + phrase;
        }
    }
}
