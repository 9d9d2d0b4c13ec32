package io.schism.kraft.internal;

import io.schism.api.spi.bugs.Violation;
import io.schism.checkers.history.Operation;
import io.schism.results.RoleChange;
import io.schism.results.spi.run.RunRecord;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Recognizes the symptom of {@code kraft-idle-leader}. Its trigger is withheld, so no condition names it. */
final class IdleLeader {
    private IdleLeader() {}

    /**
     * Returns whether every other controller follows one leader to the end of the run, and that leader responded to
     * its last read, but not to its last change.
     */
    static boolean explains(Violation violation) {
        RunRecord run = violation.run();
        Collection<RoleChange> last = run.roles().stream()
                .collect(Collectors.toMap(RoleChange::node, change -> change, (earlier, later) -> later))
                .values();
        List<RoleChange> others = last.stream()
                .filter(change -> change.role() != RoleChange.Role.FOLLOWER)
                .toList();
        if (last.size() < run.info().nodes().size() || others.size() != 1) {
            return false;
        }
        RoleChange leader = others.get(0);
        return leader.role() == RoleChange.Role.LEADER
                && last.stream().allMatch(change -> change.term() == leader.term())
                && lastOutcome(run, leader, "add").equals(Optional.of(Operation.Type.INFO))
                && lastOutcome(run, leader, "read").equals(Optional.of(Operation.Type.OK));
    }

    private static Optional<Operation.Type> lastOutcome(RunRecord run, RoleChange leader, String function) {
        return run.history().operations().stream()
                .filter(operation -> operation.f().equals(function) && operation.type() != Operation.Type.INVOKE)
                .filter(operation -> operation.time() > leader.time()
                        && run.info().nodeOf(operation.process()).equals(leader.node()))
                .map(Operation::type)
                .reduce((earlier, later) -> later);
    }
}
