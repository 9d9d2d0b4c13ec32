package io.schism.core.internal.cause;

import io.schism.checkers.Anomaly;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.results.spi.cluster.CauseContext;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Explains violations that a power failure caused. */
final class PowerLossCause {
    private final CauseContext context;
    private final RecordedCall offending;

    PowerLossCause(CauseContext context) {
        this.context = context;
        this.offending = context.violation().offending();
    }

    /** Detects an acknowledged write that was lost when a majority of nodes lost their unsynced data. */
    Optional<Cause> lostWrite() {
        Optional<RecordedCall> write = context.violation()
                .newestWrite()
                .filter(call ->
                        Set.of("add", "write").contains(call.invocation().f()));
        if (write.isEmpty()
                || !(context.violation().anomaly().equals(Anomaly.LOST_ELEMENT)
                        || context.violation().isStaleRead())) {
            return Optional.empty();
        }
        long acknowledged = write.get().end();
        return powerFailures()
                .filter(fault -> acknowledged <= fault.start() && offending.start() >= fault.start())
                .filter(fault -> !observedAfter(fault.start(), write.get()))
                .findFirst()
                .map(fault -> new Cause(
                        Cause.Rule.POWER_LOSS,
                        lostPower(fault) + "; " + write.get().describe() + ", acknowledged "
                                + context.when(acknowledged) + ", was never seen again.",
                        acknowledged));
    }

    /** Detects that the store restarted from an older state and reused revisions for different changes. */
    Optional<Cause> reusedRevision() {
        Long revision = context.violation().subject().revision().orElse(null);
        if (!context.violation().anomaly().equals(Anomaly.WATCHES_DIVERGED) || revision == null) {
            return Optional.empty();
        }
        List<Long> responseTimes = context.violation().calls().stream()
                .map(RecordedCall::end)
                .sorted()
                .toList();
        long first = responseTimes.get(0);
        long last = responseTimes.getLast();
        return powerFailures()
                .filter(fault -> first <= fault.start() && last >= fault.start())
                .findFirst()
                .map(fault -> new Cause(
                        Cause.Rule.POWER_LOSS,
                        lostPower(fault) + "; revision " + revision + ", observed " + context.when(first)
                                + ", held a different change " + context.when(last) + ".",
                        first));
    }

    /** Returns the power failures in which a majority of nodes lost unsynced data. */
    private Stream<FaultPeriod> powerFailures() {
        return context.run().faults().stream()
                .filter(fault -> fault.has(Effect.LOSES_UNSYNCED) && fault.verified() && fault.begun() != null)
                .filter(fault -> fault.targets().stream()
                                        .filter(node ->
                                                fault.effect().measures().get(node) instanceof Number bytes
                                                        && bytes.longValue() > 0)
                                        .count()
                                * 2
                        > context.run().info().nodes().size());
    }

    private String lostPower(FaultPeriod fault) {
        return CauseContext.joinNames(fault.targets()) + " lost power " + context.when(fault.start())
                + " and lost their unsynced writes";
    }

    private boolean observedAfter(long moment, RecordedCall write) {
        Object value = write.invocation().value();
        return context.calls("read")
                .filter(call -> call.start() >= moment && call.outcome() == Operation.Type.OK)
                .filter(call -> Objects.equals(
                        call.invocation().key(), write.invocation().key()))
                .map(call -> Objects.requireNonNull(call.completion()).value())
                .anyMatch(read -> Objects.equals(read, value)
                        || (read instanceof Collection<?> elements && elements.contains(value)));
    }
}
