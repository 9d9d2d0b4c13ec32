package io.schism.results.spi.viewer;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.checkers.raft.RaftEvent.DataLost;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.IoFailed;
import io.schism.checkers.raft.RaftEvent.PowerLost;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Started;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.results.spi.viewer.ViewerRecording.Member;
import io.schism.results.spi.viewer.ViewerRecording.Message;
import io.schism.results.spi.viewer.ViewerRecording.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest steps of a Raft trace, in bounded memory. Heartbeats have a limit of their own, so that an idle
 * cluster does not push out its last election. Thread-safe.
 */
public final class ViewerRecorder implements Consumer<RaftEvent> {
    private static final int MAX_IN_FLIGHT = 4096;

    private final int capacity;
    private final Map<String, MemberModel> models = new TreeMap<>();
    private final Map<String, Member> earliest = new TreeMap<>();
    private final Map<String, Member> latest = new TreeMap<>();
    private final Deque<Step> steps = new ArrayDeque<>();
    private final Deque<Step> heartbeats = new ArrayDeque<>();
    private final Map<Flight, Long> inFlight = new LinkedHashMap<>();
    private final Deque<ValueReading> aheadOfTrace = new ArrayDeque<>();
    private List<Member> backup = List.of();
    private long count;
    private long lastTime;
    private long epoch = -1;
    private @Nullable String gap;

    /** A message of the last moments. */
    public record Recent(Message message, boolean delivered) {}

    private record ValueReading(long time, String member, String value) {}

    /** Identifies a message without retaining its entries. */
    private record Flight(long sentTime, Message message) {
        static Flight of(long sentTime, RaftMessage message) {
            return new Flight(sentTime, Message.of(0, message));
        }
    }

    /** Creates a recorder that keeps {@code capacity} steps, and half as many of idle heartbeats. */
    public ViewerRecorder(int capacity) {
        this.capacity = capacity;
    }

    @Override
    public synchronized void accept(RaftEvent event) {
        while (!aheadOfTrace.isEmpty() && aheadOfTrace.element().time() <= event.time()) {
            add(aheadOfTrace.remove());
        }
        switch (event) {
            case Sent sent -> {
                if (sent.message().from().equals(sent.message().to())) {
                    return; // In lock-step, this stands for a client's read. It has no link to be drawn on.
                }
                RaftMessage message = sent.message();
                model(message.from()).sent(message, model(message.to()));
                inFlight.put(Flight.of(sent.time(), message), count + 1);
                if (inFlight.size() > MAX_IN_FLIGHT) {
                    inFlight.remove(inFlight.keySet().iterator().next());
                }
                add(sent.time(), "sent", message.from(), Message.of(count + 1, message, sent.original()));
            }
            case Delivered delivered -> {
                RaftMessage message = delivered.message();
                model(message.to()).delivered(message);
                long id = Objects.requireNonNullElse(
                        inFlight.remove(Flight.of(delivered.sentTime(), message)), count + 1);
                add(delivered.time(), "delivered", message.to(), Message.of(id, message, delivered.original()));
            }
            case Written write -> {
                model(write.member()).written(write);
                add(write.time(), "written", write.member(), null);
            }
            case Synced sync -> {
                model(sync.member()).synced(sync.file());
                add(sync.time(), "synced", sync.member(), null);
            }
            case Started start -> {
                model(start.member()).stopped();
                add(start.time(), "started", start.member(), null);
            }
            case PowerLost loss -> {
                model(loss.member()).lostPower();
                add(loss.time(), "power-lost", loss.member(), null);
            }
            case DataLost loss -> {
                models.remove(loss.member());
                add(loss.time(), "data-lost", loss.member(), null);
            }
            case Gap end -> gap = end.reason();
            case Bootstrapped cluster
            when cluster.epoch() != epoch -> {
                epoch = cluster.epoch();
                gap = null;
                models.clear();
                backup.forEach(stored -> models.put(stored.name(), new MemberModel(stored)));
                cluster.voters().forEach(this::model);
            }
            case Bootstrapped _, Configured _, IoFailed _ -> {}
        }
    }

    /** Notes that the members' data has been copied, and that later epochs start from that copy. */
    public synchronized void backedUp() {
        backup = members();
    }

    /**
     * Records the value that a member was seen to have. {@link #members} shows it at once. A change becomes a step only
     * when the trace reaches its time, because the messages that replicated it may not have been decoded yet.
     */
    public synchronized void applied(long time, String member, String value) {
        if (latest.containsKey(member)) {
            aheadOfTrace.add(new ValueReading(time, member, value));
        }
        if (aheadOfTrace.size() > capacity) {
            add(aheadOfTrace.remove());
        }
    }

    private MemberModel model(String member) {
        MemberModel model = models.computeIfAbsent(member, MemberModel::new);
        earliest.computeIfAbsent(member, first -> model.state());
        latest.computeIfAbsent(member, first -> model.state());
        return model;
    }

    private void add(ValueReading reading) {
        MemberModel model = model(reading.member());
        if (!reading.value().equals(model.state().value())) {
            model.applied(reading.value());
            add(reading.time(), "applied", reading.member(), null);
        }
    }

    private void add(long time, String event, String member, @Nullable Message message) {
        Member state = model(member).state();
        boolean changed = !state.equals(latest.put(member, state));
        // The order is what counts: the times of disk events are estimates, and a trace need not have times at all.
        lastTime = Math.max(lastTime + 1, time);
        Step step = new Step(++count, lastTime, event, member, message, changed ? state : null);
        boolean idle = !changed && message != null && message.type().startsWith("heartbeat");
        (idle ? heartbeats : steps).add(step);
        if (heartbeats.size() > capacity / 2) {
            heartbeats.remove();
        }
        if (steps.size() > capacity) {
            Step oldest = steps.remove();
            if (oldest.state() != null) {
                earliest.put(oldest.member(), oldest.state());
            }
            while (!heartbeats.isEmpty() && heartbeats.element().number() < oldest.number()) {
                heartbeats.remove();
            }
        }
    }

    /** Returns the members now, by name; none if no event has arrived. */
    public synchronized List<Member> members() {
        Map<String, Member> now = new TreeMap<>(latest);
        for (ValueReading reading : aheadOfTrace) {
            now.computeIfPresent(reading.member(), (name, member) -> member.withValue(reading.value()));
        }
        return List.copyOf(now.values());
    }

    /** Returns why events have stopped arriving, if they have. */
    public synchronized Optional<String> gap() {
        return Optional.ofNullable(gap);
    }

    /** Returns a message that has not been delivered, with the id that it has in the steps. */
    public synchronized Message undelivered(Sent sent) {
        return Message.of(inFlight.getOrDefault(Flight.of(sent.time(), sent.message()), 0L), sent.message());
    }

    /** Returns the last message of each type on each link from a time on, preferring one that was delivered. */
    public synchronized List<Recent> sentSince(long time) {
        Map<List<String>, Recent> last = new LinkedHashMap<>();
        for (Deque<Step> queue : List.of(steps, heartbeats)) {
            for (Iterator<Step> newer = queue.descendingIterator(); newer.hasNext(); ) {
                Step step = newer.next();
                Message message = step.message();
                if (message != null && step.time() < time) {
                    break;
                }
                if (message != null) {
                    last.merge(
                            List.of(message.type(), message.from(), message.to()),
                            new Recent(message, step.event().equals("delivered")),
                            (later, earlier) -> !later.delivered() && earlier.delivered() ? earlier : later);
                }
            }
        }
        return new ArrayList<>(last.values());
    }

    /** Returns whether a further step would push out the oldest. */
    public synchronized boolean isFull() {
        return steps.size() == capacity;
    }

    /** Returns the time of the latest step. */
    public synchronized long time() {
        return lastTime;
    }

    /** Returns the steps that are kept. */
    public synchronized ViewerRecording.Trace trace() {
        List<Step> all = Stream.concat(steps.stream(), heartbeats.stream())
                .sorted(Comparator.comparingLong(Step::number))
                .toList();
        return new ViewerRecording.Trace(List.copyOf(earliest.values()), all, gap != null);
    }
}
