package io.schism.nemesis.simulated;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Shows the messages that a test sends to the latest interceptor. */
public final class SimulatedMessages implements MessageControl {
    private final List<Interceptor> interceptors = new CopyOnWriteArrayList<>();
    private volatile List<Node> busy = List.of();

    /** Makes each later interceptor see one message of every type on every link between the nodes. */
    public void simulateTraffic(List<Node> nodes) {
        busy = List.copyOf(nodes);
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public Interception intercept(Interceptor interceptor) {
        interceptors.add(interceptor);
        for (Node from : busy) {
            busy.stream()
                    .filter(to -> !to.equals(from))
                    .flatMap(to -> TYPES.stream().map(type -> new Message(new Link(from, to), type, false, type)))
                    .forEach(interceptor::decide);
        }
        return () -> interceptors.remove(interceptor);
    }

    @Override
    public Interception interceptFirst(Interceptor interceptor) {
        return intercept(interceptor);
    }

    /** Sends a message, and returns its fate. */
    public CompletableFuture<Fate> send(Message message) {
        return interceptors.stream()
                .reduce((earlier, later) -> later)
                .map(interceptor -> interceptor.decide(message))
                .orElse(CompletableFuture.completedFuture(Fate.DELIVER));
    }

    boolean clean() {
        return interceptors.isEmpty();
    }
}
