package io.schism.core.spi.protocol;

import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.MessageControl;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Passes each decoded message through the interceptors of the nemesis, and tracks those that are held. Thread-safe. */
public final class MessageGate implements MessageControl {
    private volatile Optional<String> unsupportedReason;
    /** Numbers interceptors and holds. Those that go first have negative numbers. */
    private final AtomicLong ids = new AtomicLong();

    private final NavigableMap<Long, Interceptor> interceptors = new ConcurrentSkipListMap<>();
    private final Map<Long, Hold> holds = new ConcurrentSkipListMap<>();
    private Consumer<Boolean> watcher = intercepting -> {};

    /**
     * A message that an interceptor holds.
     *
     * @param id identifies it in {@link #settle}
     * @param sent the same instance as in the trace
     */
    public record HeldMessage(long id, Link link, Sent sent) {}

    private record Hold(HeldMessage message, long interceptor, CompletableFuture<Fate> fate) {}

    MessageGate(Optional<String> unsupportedReason) {
        this.unsupportedReason = unsupportedReason;
    }

    @Override
    public Optional<String> unsupportedReason() {
        return unsupportedReason;
    }

    /** Records that the started nodes have turned out to send no messages that can be decoded. */
    void withdraw(String reason) {
        unsupportedReason = Optional.of(reason);
    }

    @Override
    public Interception intercept(Interceptor interceptor) {
        return register(ids.incrementAndGet(), interceptor);
    }

    @Override
    public Interception interceptFirst(Interceptor interceptor) {
        return register(-ids.incrementAndGet(), interceptor);
    }

    private Interception register(long id, Interceptor interceptor) {
        interceptors.put(id, interceptor);
        notifyWatcher();
        return () -> {
            interceptors.remove(id);
            holds.values().stream()
                    .filter(hold -> hold.interceptor() == id)
                    .forEach(hold -> hold.fate().complete(Fate.DELIVER));
            notifyWatcher();
        };
    }

    /** Reports to the listener whether there are interceptors, now and whenever one is added or removed. */
    synchronized void watch(Consumer<Boolean> listener) {
        watcher = listener;
        notifyWatcher();
    }

    private synchronized void notifyWatcher() {
        watcher.accept(hasInterceptors());
    }

    /** Returns the messages that are held, oldest first. */
    public List<HeldMessage> held() {
        return holds.values().stream().map(Hold::message).toList();
    }

    /** Ends the hold of one message. Returns false if it is no longer held. */
    public boolean settle(long id, Fate fate) {
        Hold hold = holds.get(id);
        return hold != null && hold.fate().complete(fate);
    }

    boolean hasInterceptors() {
        return !interceptors.isEmpty();
    }

    /** Returns the fate of a message, once an interceptor has dropped it or all have let it pass. */
    CompletableFuture<Fate> decide(Link link, Sent sent) {
        Message message = new Message(
                link, sent.message().type().id(), sent.message().rejected(), ProtocolReport.label(sent.message()));
        return decideAfter(Long.MIN_VALUE, message, sent);
    }

    private CompletableFuture<Fate> decideAfter(long previous, Message message, Sent sent) {
        Map.Entry<Long, Interceptor> next = interceptors.higherEntry(previous);
        if (next == null) {
            return CompletableFuture.completedFuture(Fate.DELIVER);
        }
        CompletableFuture<Fate> fate = next.getValue().decide(message);
        if (!fate.isDone()) {
            hold(new Hold(new HeldMessage(ids.incrementAndGet(), message.link(), sent), next.getKey(), fate));
        }
        return fate.thenCompose(decided -> decided == Fate.DROP ? fate : decideAfter(next.getKey(), message, sent));
    }

    private void hold(Hold hold) {
        long id = hold.message().id();
        holds.put(id, hold);
        var _ = hold.fate().whenComplete((fate, failure) -> holds.remove(id));
        // An interceptor that was closed meanwhile has missed this hold.
        if (!interceptors.containsKey(hold.interceptor())) {
            hold.fate().complete(Fate.DELIVER);
        }
    }
}
