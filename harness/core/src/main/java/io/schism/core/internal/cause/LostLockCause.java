package io.schism.core.internal.cause;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Explains why two clients believed that they held the same lock. */
final class LostLockCause {
    private static final long MIN_STALL_NANOS = 1_000_000_000;

    private final CauseContext context;
    private final RecordedCall offending;

    LostLockCause(CauseContext context) {
        this.context = context;
        this.offending = context.violation().offending();
    }

    /**
     * Detects that a second client acquired the lock while the first holder, which was stalled or busy, had not
     * released it.
     */
    Optional<Cause> acquiredByAnother() {
        boolean overlappingHolds = context.violation().anomaly().equals(Anomaly.LOCK_HELD_TWICE);
        if (!overlappingHolds && !context.violation().anomaly().equals(Anomaly.of("stale-token-accepted"))) {
            return Optional.empty();
        }
        List<RecordedCall> all = RecordedCall.of(context.run().history());
        Optional<RecordedCall> first = overlappingHolds
                ? context.violation().calls().stream()
                        .filter(LostLockCause::acquires)
                        .min(Comparator.comparingLong(RecordedCall::end))
                : all.stream()
                        .filter(call -> acquires(call) && issuedTokenOf(call, offending))
                        .findFirst();
        if (first.isEmpty()) {
            return Optional.empty();
        }
        long from = first.get().end();
        int holder = first.get().invocation().process();
        List<RecordedCall> holderCalls = all.stream()
                .filter(call -> call.invocation().process() == holder && call.start() >= from)
                .toList();
        if (holderCalls.isEmpty()) {
            return Optional.empty();
        }
        long active = holderCalls.get(0).start();
        if (active - from >= MIN_STALL_NANOS) {
            return takenBetween(all, holder, from, active)
                    .map(other -> new Cause(
                            Cause.Rule.LOST_LOCK,
                            "Process " + holder + " acquired the lock " + context.when(from)
                                    + " and then stalled until "
                                    + context.moment(active)
                                    + "; meanwhile, " + context.when(other.end())
                                    + ", process "
                                    + other.invocation().process() + " acquired it, and process " + holder
                                    + " continued as if it still held it.",
                            from));
        }
        return holderCalls.stream()
                .filter(call -> call.invocation().f().equals("release"))
                .findFirst()
                .filter(release -> release.outcome() == Operation.Type.FAIL)
                .flatMap(release -> takenBetween(all, holder, from, release.start())
                        .map(other -> new Cause(
                                Cause.Rule.LOST_LOCK,
                                "Process " + holder + " acquired the lock " + context.when(from)
                                        + ", but had lost it when it released it "
                                        + context.when(release.start()) + "; process "
                                        + other.invocation().process()
                                        + " had acquired it " + context.when(other.end())
                                        + ".",
                                from)));
    }

    private static Optional<RecordedCall> takenBetween(List<RecordedCall> all, int holder, long from, long to) {
        return all.stream()
                .filter(call -> acquires(call) && call.invocation().process() != holder)
                .filter(call -> call.end() > from && call.end() < to)
                .findFirst();
    }

    /**
     * Returns whether the lock acquisition {@code acquired} returned the fencing token that the call {@code use}
     * presented.
     */
    private static boolean issuedTokenOf(RecordedCall acquired, RecordedCall use) {
        return acquired.invocation().process() == use.invocation().process()
                && use.completion() != null
                && use.completion().value() instanceof Map<?, ?> response
                && Objects.equals(Objects.requireNonNull(acquired.completion()).value(), response.get("token"));
    }

    private static boolean acquires(RecordedCall call) {
        return call.invocation().f().equals("acquire") && call.outcome() == Operation.Type.OK;
    }
}
