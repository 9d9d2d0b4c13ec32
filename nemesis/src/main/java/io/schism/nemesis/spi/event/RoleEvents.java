package io.schism.nemesis.spi.event;

import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;

/** Role changes as triggers. They are reported some milliseconds late, and cannot be held. */
public final class RoleEvents implements EventSource {
    private static final Parameter<String> ROLE = Parameter.choice(
            "role", "leader", "the new role", List.of("leader", "follower", "candidate"), role -> role);

    @Override
    public String name() {
        return "role";
    }

    @Override
    public String summary() {
        return "A node takes a role.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of(ROLE);
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(NodeReports.CONTROL).filter(NodeReports::hasRoles).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "the nodes report no roles during the run; implement LogPatterns or RoleQuery, and use --env local");
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        String role = trigger.get(ROLE);
        return controls.get(NodeReports.CONTROL).onRole(role, (node, term) -> {
            var _ = listener.occurred(new Occurrence(node, node + " became " + role + " in term " + term));
        });
    }
}
