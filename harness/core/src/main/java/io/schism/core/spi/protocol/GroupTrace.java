package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.WireProtocol;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Bootstrapped;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Gap;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.Change;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.nemesis.control.Node;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The trace of one Raft group in one epoch. The checker needs the initial voters first, and one name for each member,
 * so events wait here until the messages have shown both. Not thread-safe.
 */
final class GroupTrace {
    /** The number of waiting events at which the group gives up on a peer. */
    static final int MAX_WAITING = 20_000;

    private final WireProtocol.Decoder decoder;
    private final List<Node> nodes;
    private final long epoch;
    private final Consumer<RaftEvent> events;
    private final Queue<RaftEvent> waiting = new ArrayDeque<>();

    /** The member name of each peer ID. */
    private final Map<String, String> names = new HashMap<>();

    /** The members that have sent, received or stored something. */
    private final Set<String> active = new HashSet<>();

    /** The peer IDs of the initial voters, once an entry has listed them. */
    private List<String> announced = List.of();

    private boolean bootstrapped;
    private boolean ended;

    GroupTrace(WireProtocol.Decoder decoder, List<Node> nodes, long epoch, Consumer<RaftEvent> events) {
        this.decoder = decoder;
        this.nodes = nodes;
        this.epoch = epoch;
        this.events = events;
    }

    /** Records on which node a peer runs. */
    void identify(long time, String peerId, String node) {
        String known = names.putIfAbsent(peerId, node);
        if (known != null && !known.equals(node)) {
            // What is waiting may be attributed to the wrong node.
            end(time, "both " + known + " and " + node + " used the peer ID " + peerId);
        }
    }

    /** Passes on an event, and those before it, as soon as all of their peers are known. */
    void accept(RaftEvent event) {
        if (ended) {
            return;
        }
        waiting.add(event);
        if (!bootstrapped) {
            learnVoters(event);
            if (votersAreKnown()) {
                bootstrap();
            }
        }
        release();
        if (waiting.size() >= MAX_WAITING) {
            flush();
        }
    }

    /** Stops waiting. The trace ends with a gap at the first event that has an unknown peer. */
    void flush() {
        if (!bootstrapped && !waiting.isEmpty() && !decoder.announcesVoters()) {
            bootstrap();
        }
        release();
        RaftEvent blocked = waiting.peek();
        if (blocked != null) {
            Optional<String> stranger = (bootstrapped ? peerIds(blocked) : announced.stream())
                    .filter(id -> !names.containsKey(id))
                    .findFirst();
            end(
                    blocked.time(),
                    stranger.map(id -> "the member " + id + " exchanged no message with the nodes")
                            .orElse("no leader announced the voters"));
        }
    }

    private void end(long time, String reason) {
        if (!ended) {
            ended = true;
            waiting.clear();
            events.accept(new Gap(time, reason));
        }
    }

    private void learnVoters(RaftEvent event) {
        if (event instanceof Sent sent) {
            active.add(sent.message().from());
            active.add(sent.message().to());
        } else if (event instanceof Written write) {
            active.add(write.member());
        }
        if (announced.isEmpty()) {
            announced = changes(event)
                    .map(change -> change.oldVoters().isEmpty() ? change.voters() : change.oldVoters())
                    .findFirst()
                    .orElse(List.of());
        }
    }

    private boolean votersAreKnown() {
        return decoder.announcesVoters()
                ? !announced.isEmpty() && names.keySet().containsAll(announced)
                : nodes.stream().map(Node::name).allMatch(active::contains);
    }

    private void bootstrap() {
        List<String> voters = decoder.announcesVoters()
                ? named(announced).stream().sorted().toList()
                : nodes.stream().map(Node::name).filter(active::contains).toList();
        long time = waiting.element().time();
        if (Set.copyOf(voters).size() < voters.size()) {
            end(time, "one node runs several members of the group");
        } else {
            bootstrapped = true;
            events.accept(new Bootstrapped(time, epoch, voters, decoder.quorums(), decoder.dialect()));
        }
    }

    private void release() {
        while (bootstrapped && !waiting.isEmpty()) {
            RaftEvent next = waiting.element();
            List<String> ids = decoder.announcesVoters() ? peerIds(next).toList() : List.of();
            if (!names.keySet().containsAll(ids)) {
                return;
            }
            waiting.remove();
            events.accept(named(ids).equals(ids) ? next : withNames(next));
        }
    }

    private static Stream<String> peerIds(RaftEvent event) {
        HardState state = event instanceof Written write ? write.state() : null;
        return Stream.concat(
                changes(event).flatMap(change -> Stream.concat(change.voters().stream(), change.oldVoters().stream())),
                Stream.ofNullable(state).map(HardState::vote).filter(vote -> !vote.isEmpty()));
    }

    private static Stream<Change> changes(RaftEvent event) {
        List<LogEntry> entries = List.of();
        if (event instanceof Sent sent) {
            entries = sent.message().entries();
        } else if (event instanceof Delivered delivered) {
            entries = delivered.message().entries();
        } else if (event instanceof Written write) {
            entries = write.entries();
        }
        return entries.stream().map(LogEntry::change).filter(Objects::nonNull);
    }

    private RaftEvent withNames(RaftEvent event) {
        if (event instanceof Sent sent) {
            return new Sent(sent.time(), withNames(sent.message()), sent.incarnation());
        } else if (event instanceof Delivered delivered) {
            return new Delivered(delivered.time(), withNames(delivered.message()), delivered.sentTime());
        }
        Written write = (Written) event;
        return new Written(
                write.time(),
                write.member(),
                write.file(),
                withNames(write.entries()),
                withNames(write.state()),
                write.snapshot());
    }

    private RaftMessage withNames(RaftMessage message) {
        return message.withEntries(withNames(message.entries()));
    }

    private @Nullable HardState withNames(@Nullable HardState state) {
        return state == null ? null : new HardState(state.term(), name(state.vote()), state.commit());
    }

    private List<LogEntry> withNames(List<LogEntry> entries) {
        return entries.stream().map(this::withNames).toList();
    }

    private LogEntry withNames(LogEntry entry) {
        Change change = entry.change();
        return change == null
                ? entry
                : new LogEntry(
                        entry.term(),
                        entry.index(),
                        entry.digest(),
                        new Change(change.add(), change.remove(), named(change.voters()), named(change.oldVoters())));
    }

    private List<String> named(List<String> peerIds) {
        return peerIds.stream().map(this::name).toList();
    }

    private String name(String peerId) {
        return names.getOrDefault(peerId, peerId);
    }
}
