import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.plan.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A custom fault that briefly pauses a node five times, like a series of long GC pauses. */
public record Stutter(Node node, SharedProcesses processes) implements Fault {
    /** Registered in META-INF/services. */
    public static class Provider implements FaultProvider {
        @Override
        public List<FaultFamily> families() {
            List<FaultVariant> variants = FaultVariant.of("Pauses %s five times for 200 ms.")
                    .causes(Effect.SUSPENDS)
                    .verifiedBy("the process state")
                    .instantaneous()
                    .forEach(List.of(Target.ONE, Target.LEADER),
                            (planned, nodes, controls, random) -> new Stutter(nodes.get(0), controls.processes()));
            return List.of(new FaultFamily("stutter", "Pauses a node repeatedly.", variants));
        }
    }

    @Override
    public String name() {
        return "stutter " + node;
    }

    @Override
    public Impact impact() {
        return Impact.down(List.of(node));
    }

    @Override
    public ActiveFault inject() {
        int observedPauses = 0;
        for (int i = 0; i < 5; i++) {
            try (SharedProcesses.Hold paused = processes.pause(node)) {
                Polling.sleep(Duration.ofMillis(200));
                observedPauses += processes.stopped(node) ? 1 : 0;
            }
            Polling.sleep(Duration.ofMillis(50));
        }
        Verification verification = new Verification(observedPauses > 0, node + " was paused " + observedPauses + " of 5 times", Map.of());
        return ActiveFault.of(() -> verification, () -> {}); // the node has already resumed, so there is nothing to heal
    }
}
