package io.schism.results.cluster;

import io.schism.checkers.history.Operation;
import io.schism.results.FaultWindow;
import io.schism.results.figures.RecordedCall;
import io.schism.results.timeline.OperationText;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Explains violations that a power failure caused. */
final class PowerLoss {
    private final Facts facts;
    private final RecordedCall wrong;

    PowerLoss(Facts facts) {
        this.facts = facts;
        this.wrong = facts.contradiction().wrong();
    }

    /** Detects an acknowledged write that was lost when a majority of nodes lost their unsynced data. */
    Optional<Cause> lostWrite() {
        Optional<RecordedCall> write = facts.contradiction()
                .newestWrite()
                .filter(call ->
                        Set.of("add", "write").contains(call.invocation().f()));
        if (write.isEmpty()
                || !(facts.contradiction().title().equals("lost")
                        || facts.contradiction().staleRead())) {
            return Optional.empty();
        }
        long acknowledged = Contradiction.end(write.get());
        return powerFailures()
                .filter(fault ->
                        acknowledged <= Facts.begun(fault) && wrong.invocation().time() >= Facts.begun(fault))
                .filter(fault -> !seenAfter(Facts.begun(fault), write.get()))
                .findFirst()
                .map(fault -> new Cause(
                        lostPower(fault) + "; " + OperationText.withKey(write.get()) + ", acknowledged at "
                                + Facts.at(acknowledged) + ", was never seen again.",
                        acknowledged));
    }

    /** Detects that the store restarted from an older state and reused revisions for different changes. */
    Optional<Cause> positionsGivenTwice() {
        if (!facts.contradiction().title().equals("watches-diverged")
                || !(facts.contradiction().details().get("revision") instanceof Number position)) {
            return Optional.empty();
        }
        List<Long> told = facts.contradiction().calls().stream()
                .map(Contradiction::end)
                .sorted()
                .toList();
        long first = told.get(0);
        long last = told.get(told.size() - 1);
        return powerFailures()
                .filter(fault -> first <= Facts.begun(fault) && last >= Facts.begun(fault))
                .findFirst()
                .map(fault -> new Cause(
                        lostPower(fault) + "; revision " + position + ", observed at " + Facts.at(first)
                                + ", held a different change at " + Facts.at(last) + ".",
                        first));
    }

    /** Returns the power failures in which a majority of nodes lost unsynced data. */
    private Stream<FaultWindow> powerFailures() {
        return facts.run().faults().stream()
                .filter(fault -> fault.fault().equals("power") && fault.proven() && fault.begun() != null)
                .filter(fault -> fault.targets().stream()
                                        .filter(node -> fault.measures().get(node) instanceof Number bytes
                                                && bytes.longValue() > 0)
                                        .count()
                                * 2
                        > facts.run().info().nodes().size());
    }

    private static String lostPower(FaultWindow fault) {
        return Facts.list(fault.targets()) + " lost power at " + Facts.at(Facts.begun(fault))
                + " and lost their unsynced writes";
    }

    private boolean seenAfter(long moment, RecordedCall write) {
        Object value = write.invocation().value();
        return facts.calls("read")
                .filter(call -> call.invocation().time() >= moment && call.outcome() == Operation.Type.OK)
                .filter(call -> Objects.equals(
                        call.invocation().key(), write.invocation().key()))
                .map(call -> Objects.requireNonNull(call.completion()).value())
                .anyMatch(read -> Objects.equals(read, value)
                        || (read instanceof Collection<?> elements && elements.contains(value)));
    }
}
