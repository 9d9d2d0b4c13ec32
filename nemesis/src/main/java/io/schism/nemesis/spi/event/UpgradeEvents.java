package io.schism.nemesis.spi.event;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.control.UpgradeControl.Build;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.family.SharedBuilds.Step;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The steps of the fault {@code upgrade} as triggers. */
public final class UpgradeEvents implements EventSource {
    private static final Parameter<Step> STEP = Parameter.choice(
            "step",
            "done",
            "what the node does, or the end",
            List.of(Step.values()),
            step -> step.name().toLowerCase(Locale.ROOT));

    private static final Parameter<String> CHANGE =
            Parameter.choice("change", "any", "its direction", List.of("any", "upgrade", "rollback"), change -> change);

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public String summary() {
        return "An [upgrade](#upgrades) takes a step, which is held.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of(STEP, CHANGE);
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(Control.VERSIONS)
                .map(UpgradeControl::unsupportedReason)
                .orElse(Optional.of("the nodes cannot be upgraded; use another event"));
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        Step step = trigger.get(STEP);
        String change = trigger.get(CHANGE);
        return controls.sharedBuilds().onProgress(progress -> {
            String direction = progress.to() == Build.INITIAL ? "rollback" : "upgrade";
            return progress.step() == step && (change.equals("any") || change.equals(direction))
                    ? listener.occurred(new Occurrence(progress.node(), progress.description()))
                    : CompletableFuture.completedFuture(true);
        });
    }
}
