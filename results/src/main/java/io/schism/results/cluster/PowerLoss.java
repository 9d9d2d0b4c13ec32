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

/** What a power failure has to do with a contradiction. */
final class PowerLoss {
    private final Facts facts;
    private final RecordedCall wrong;

    PowerLoss(Facts facts) {
        this.facts = facts;
        this.wrong = facts.contradiction().wrong();
    }

    /** Most nodes lost what they had not synced, and with it a write that had been acknowledged. */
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

    /** The store went on from an older state, and gave the same positions to other changes. */
    Optional<Cause> positionsGivenTwice() {
        if (!facts.contradiction().title().equals("members-disagree")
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

    /** Those in which most nodes lost something that they had not synced. */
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
