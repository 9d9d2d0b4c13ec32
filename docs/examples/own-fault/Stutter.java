import io.schism.nemesis.Fault;
import io.schism.nemesis.Healing;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Proof;
import io.schism.nemesis.catalog.FaultProvider;
import io.schism.nemesis.family.FaultFamily;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.schedule.Target;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A fault of one's own: a node stops five times for a moment, as under a struggling garbage collector. */
public record Stutter(Node node, SharedProcesses processes) implements Fault {
    /** Named in META-INF/services. */
    public static class Provider implements FaultProvider {
        @Override
        public List<FaultFamily> families() {
            List<FaultVariant> variants = FaultVariant.of("Stops %s five times for 200 ms.")
                    .provedBy("the state of the process")
                    .momentary()
                    .forEach(List.of(Target.ONE, Target.LEADER),
                            (planned, nodes, controls, random) -> new Stutter(nodes.get(0), controls.processes()));
            return List.of(new FaultFamily("stutter", "Stops a node again and again.", variants));
        }
    }

    @Override
    public String name() {
        return "stutter " + node;
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of(node));
    }

    @Override
    public Healing inject() {
        int seen = 0;
        for (int i = 0; i < 5; i++) {
            try (SharedProcesses.Hold paused = processes.pause(node)) {
                Polling.sleep(Duration.ofMillis(200));
                seen += processes.stopped(node) ? 1 : 0;
            }
            Polling.sleep(Duration.ofMillis(50));
        }
        Proof proof = new Proof(seen > 0, node + " was seen stopped " + seen + " times", Map.of());
        return Healing.of(() -> proof, () -> {}); // nothing is left to undo
    }
}
