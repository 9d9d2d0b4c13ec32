package io.schism.nemesis.spi.event;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Compactions by a client as triggers. Arming one asks the workload for such a compaction. They cannot be held. */
public final class CompactionEvents implements EventSource {
    private static final Control<Clients> CONTROL = new Control<>("compactions by clients", Clients.class);

    /** The clients of a workload that compacts on request. Thread-safe. */
    public interface Clients {
        /**
         * Asks for compactions at the latest revision until the subscription is closed, and reports the node that
         * accepts each. The listener must not block.
         */
        Subscription requestCompactions(Consumer<Node> listener);
    }

    @Override
    public String name() {
        return "compaction";
    }

    @Override
    public String summary() {
        return "A node accepts a compaction at the latest revision, which is a delete. While the trigger is armed, the"
                + " `store` workload pauses its writes and sends one.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of();
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(CONTROL).isPresent()
                ? Optional.empty()
                : Optional.of(
                        "no client compacts on request; use --workload store on etcd, with the default --concurrency");
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        return controls.get(CONTROL).requestCompactions(node -> {
            var _ = listener.occurred(new Occurrence(node, node + " accepted a compaction at the latest revision"));
        });
    }
}
