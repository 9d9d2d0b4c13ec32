package io.schism.core.spi.protocol;

import io.schism.api.spi.event.EventStream;
import io.schism.api.spi.event.RunEvent.RoleChanged;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import io.schism.results.RoleChange.Role;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Derives each node's role and term from the messages that it sends. A run has one role per node, so with several
 * groups it shows the one that has replicated the most entries when the workload starts, which is after a trial of its
 * operations. Thread-safe.
 */
final class WireRoles {
    /** A leader that has a successor, and has sent no append for this long, has probably stepped down. */
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final Map<Node, Long> incarnations = new HashMap<>();
    private @Nullable Group followed;
    private @Nullable EventStream events;

    private static final class Group {
        final String name;
        final Map<Node, RoleChanged> roles = new LinkedHashMap<>();
        long entries;

        /** When each node last sent a message as the leader. */
        final Map<Node, Long> lastLed = new HashMap<>();

        /** The latest term from which each node has resigned. */
        final Map<Node, Long> resigned = new HashMap<>();

        Group(String name) {
            this.name = name;
        }
    }

    /** Publishes the current roles, and every later change. The followed group no longer changes. */
    synchronized void publishTo(EventStream stream) {
        events = stream;
        if (followed != null) {
            followed.roles.values().forEach(stream::publish);
            if (groups.size() > 1) {
                stream.note("roles and faults at the leader refer to the Raft group " + followed.name + ", one of "
                        + groups.size());
            }
        }
    }

    /** Clears the role of a node whose process is about to start. */
    synchronized void starting(Node node, long incarnation) {
        incarnations.put(node, incarnation);
        groups.values().forEach(group -> {
            group.roles.remove(node);
            group.resigned.remove(node); // a restore starts the terms again
        });
    }

    synchronized void sent(String name, Node sender, Sent sent) {
        if (sent.incarnation() < incarnations.getOrDefault(sender, 0L)) {
            return;
        }
        Group group = groups.computeIfAbsent(name, Group::new);
        RaftMessage message = sent.message();
        group.entries += message.entries().size();
        if (followed == null || (events == null && group.entries > followed.entries)) {
            followed = group;
        }

        RoleChanged before = group.roles.get(sender);
        Optional<Role> proven = roleAfter(before, message);
        if (proven.isEmpty()) {
            return;
        }
        Role role = proven.get();
        if (message.type() == RaftMessage.MessageType.HEARTBEAT && message.rejected()) {
            group.resigned.merge(sender, message.term(), Math::max);
        } else if (role == Role.LEADER && message.term() <= group.resigned.getOrDefault(sender, -1L)) {
            return; // the resignation overtook this message on another connection
        }
        // A pre-vote carries a term that its sender may not have reached.
        long term =
                message.type() == RaftMessage.MessageType.PRE_VOTE && before != null ? before.term() : message.term();
        // A node whose role was withdrawn gets another only in a later term.
        if (before == null
                || term > before.term()
                || (term == before.term() && before.role() != null && role != before.role())) {
            change(group, new RoleChanged(sent.time(), sender, role, term));
        }
        if (role == Role.LEADER) {
            group.lastLed.put(sender, sent.time());
            withdrawSilentLeaders(group, term, sent.time());
        }
    }

    /** A leader may step down without a message, so its role ends with its last one. */
    private void withdrawSilentLeaders(Group group, long term, long now) {
        for (RoleChanged old : List.copyOf(group.roles.values())) {
            long last = group.lastLed.getOrDefault(old.node(), old.time());
            if (old.role() == Role.LEADER && old.term() < term && now - last > MAX_SILENCE_NANOS) {
                change(group, new RoleChanged(last, old.node(), null, old.term()));
            }
        }
    }

    private void change(Group group, RoleChanged change) {
        group.roles.put(change.node(), change);
        if (group.equals(followed)) {
            publish(change);
        }
    }

    /** Returns the role that a message proves, or empty if any role can send it. */
    private static Optional<Role> roleAfter(@Nullable RoleChanged before, RaftMessage message) {
        return switch (message.type()) {
            case APPEND, SNAPSHOT -> Optional.of(Role.LEADER);
            case HEARTBEAT -> Optional.of(message.rejected() ? Role.FOLLOWER : Role.LEADER);
            // A request for a vote can leave a slow link after the election is over.
            case VOTE -> Optional.of(Role.CANDIDATE).filter(role -> before == null || message.term() > before.term());
            case PRE_VOTE -> Optional.of(Role.FOLLOWER).filter(role -> before != null && before.role() == Role.LEADER);
            case VOTE_RESPONSE, APPEND_RESPONSE, HEARTBEAT_RESPONSE, SNAPSHOT_RESPONSE ->
                Optional.of(Role.FOLLOWER).filter(role -> !message.rejected());
            case PRE_VOTE_RESPONSE, READ_INDEX, READ_INDEX_RESPONSE -> Optional.empty();
        };
    }

    /** Withdraws all roles, because their changes can no longer be seen. */
    synchronized void forget() {
        if (followed != null && events != null) {
            long now = events.nanos();
            followed.roles.values().forEach(old -> publish(new RoleChanged(now, old.node(), null, old.term())));
        }
        groups.values().forEach(group -> group.roles.clear());
    }

    private void publish(RoleChanged change) {
        if (events != null) {
            events.publish(change);
        }
    }

    synchronized int groupCount() {
        return groups.size();
    }

    /** Returns the name of the group whose roles are published. */
    synchronized Optional<String> followedGroup() {
        return Optional.ofNullable(followed).map(group -> group.name);
    }

    /** Returns the node that leads the followed group in the highest term. */
    synchronized Optional<Node> leader() {
        return Optional.ofNullable(followed).stream()
                .flatMap(group -> group.roles.values().stream())
                .filter(change -> change.role() == Role.LEADER)
                .max(Comparator.comparingLong(RoleChanged::term))
                .map(RoleChanged::node);
    }
}
