package io.schism.nemesis.family;

import io.schism.nemesis.Hazard;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records when each node is exposed to a {@link Hazard}. The history lists a fault only once it is injected, which is
 * too late to explain a node that stops during the injection. Thread-safe.
 */
public final class Hazards {
    private final List<Period> periods = new ArrayList<>();

    /**
     * The exposure of some nodes by one fault. Times are values of {@link System#nanoTime()}.
     *
     * @param faultId the id of the fault in its plan
     * @param to when the fault was healed or rolled back; null until then
     * @param aborted whether the injection failed, so that a request that it sent may still take effect
     */
    public record Period(
            int faultId,
            Hazard hazard,
            List<Node> nodes,
            long from,
            @Nullable Long to,
            boolean aborted) {}

    /** Records that the injection of a fault is about to start. */
    public synchronized void begin(int faultId, Hazard hazard, List<Node> nodes) {
        periods.add(new Period(faultId, hazard, List.copyOf(nodes), System.nanoTime(), null, false));
    }

    /** Records that a fault was healed or, if {@code aborted}, rolled back. Ignores a fault without a hazard. */
    public synchronized void end(int faultId, boolean aborted) {
        periods.replaceAll(period -> period.faultId == faultId && period.to == null
                ? new Period(faultId, period.hazard, period.nodes, period.from, System.nanoTime(), aborted)
                : period);
    }

    /** Returns the periods of a node, oldest first. */
    public synchronized List<Period> of(Node node) {
        return periods.stream().filter(period -> period.nodes.contains(node)).toList();
    }
}
