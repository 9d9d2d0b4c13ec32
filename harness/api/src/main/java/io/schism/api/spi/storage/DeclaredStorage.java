package io.schism.api.spi.storage;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.FaultChanged;
import io.schism.api.spi.event.RunEvent.ProcessStarting;
import io.schism.api.spi.storage.Medium.Event;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Empties a node's data directory at the events that its {@link Medium} does not survive. The directory itself may be
 * more durable, such as one of Schism's disks. No checker learns of a loss, so it excuses nothing. A node whose storage
 * is not declared keeps its data. Thread-safe.
 */
public final class DeclaredStorage {
    /** An environment that can empty the data directories of its nodes. */
    public interface Owner {
        DeclaredStorage storage();
    }

    /** A node has lost the files in its data directory. Precedes its next start. */
    public record Lost(long time, Node node, Storage storage) implements RunEvent {}

    private final Predicate<Node> eraser;
    private final Map<Node, Storage> declared = new ConcurrentHashMap<>();
    private final Set<Node> started = ConcurrentHashMap.newKeySet();
    private final Set<Node> withoutPower = ConcurrentHashMap.newKeySet();
    private volatile BiConsumer<Node, Storage> onLoss = (_, _) -> {};

    /**
     * Creates an instance without any declaration.
     *
     * @param eraser empties the data directory of a dead node, and returns whether that had data
     */
    public DeclaredStorage(Predicate<Node> eraser) {
        this.eraser = eraser;
    }

    public void declare(Node node, Storage storage) {
        declared.put(node, storage);
    }

    /** Follows the restarts and power failures of a run, and publishes each loss. Call this before the first start. */
    public void attach(EventStream events) {
        onLoss = (node, storage) -> events.publish(new Lost(events.nanos(), node, storage));
        events.subscribeDirect(FaultChanged.class, event -> {
            FaultEvent fault = event.fault();
            if (fault.what() instanceof FaultEvent.Begun && fault.effects().contains(Effect.LOSES_UNSYNCED)) {
                withoutPower.addAll(fault.targets());
            }
        });
        // Only before a start is a node certain to be dead, whether it was killed or has crashed.
        events.subscribeDirect(ProcessStarting.class, event -> {
            if (!started.add(event.node())) {
                after(event.node(), withoutPower.remove(event.node()) ? Event.POWER_LOST : Event.STOPPED);
            }
        });
    }

    /**
     * Empties the data directory of a dead node, unless it survives the event. An environment calls this between removing
     * a node's container and creating the next, which the engine may then fill from its image.
     *
     * @throws io.schism.nemesis.FaultException if the directory cannot be emptied
     */
    public void after(Node node, Event event) {
        Storage storage = declared.get(node);
        if (storage != null && storage.medium().isLostAt(event) && eraser.test(node)) {
            onLoss.accept(node, storage);
        }
    }
}
