package io.schism.nemesis.family;

import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A kind of event that starts or ends faults; see {@link Trigger}. A plug-in adds one through its
 * {@code FaultProvider}. Like a {@link FaultVariant}, a source is a stateless description that reaches the cluster
 * through {@link Controls}. It matches its own conditions; the nemesis applies those that all triggers have.
 * Thread-safe.
 */
public interface EventSource {
    /** Returns the value of {@code event} in a trigger, such as {@code role}. */
    String name();

    /** Returns a one-sentence description. */
    String summary();

    /** Returns the conditions that a trigger may set, besides {@link Trigger#COMMON}. */
    List<Parameter<?>> conditions();

    /** Returns the controls that must be prepared before the nodes start. */
    default Set<Control<?>> needs() {
        return Set.of();
    }

    /** Returns why this run cannot observe such events, with a hint, or empty if it can. Called before the run. */
    Optional<String> unsupportedReason(Controls controls);

    /** Reports every event that meets the trigger's {@link #conditions}, from now until the subscription is closed. */
    Subscription subscribe(Trigger trigger, Controls controls, Listener listener);

    /**
     * An event that meets the conditions of a trigger.
     *
     * @param node where it happened; {@code event} among the fault's nodes
     * @param peer the other node involved, such as the receiver of a message; {@code peer} among the fault's nodes
     * @param description a phrase for the fault log, such as {@code n2 became leader in term 5}
     */
    record Occurrence(Node node, Optional<Node> peer, String description) {
        public Occurrence(Node node, String description) {
            this(node, Optional.empty(), description);
        }
    }

    /** Receives the events of one subscription. Thread-safe, and never blocks. */
    @FunctionalInterface
    interface Listener {
        /**
         * Reports an event. A source that can hold its event, such as a file operation or a message, does so until the
         * returned future completes: at once if the event starts no fault, otherwise when the fault has landed or was
         * skipped. The future always completes normally, within seconds.
         */
        CompletableFuture<?> occurred(Occurrence occurrence);
    }

    /** Ends the reports when closed. Closed once, after any held event has been released. */
    @FunctionalInterface
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
