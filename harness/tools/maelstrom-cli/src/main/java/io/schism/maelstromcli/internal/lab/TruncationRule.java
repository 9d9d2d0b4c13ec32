package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND;
import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND_RESPONSE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.RaftRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks {@link RaftRule#ACK_KEPT} by the log that a node describes when it campaigns. A refused append would be no
 * proof, because a node may refuse one just for being late. Not thread-safe.
 */
final class TruncationRule implements Consumer<RaftEvent> {
    private final Map<String, Follower> followers = new HashMap<>();
    private Optional<LabViolation> violation = Optional.empty();

    /** One process of a node. */
    private static final class Follower {
        /** The highest term of any append that it has received. */
        long leaderTerm;

        /** Its furthest acknowledgement in that term. */
        Optional<Sent> ack = Optional.empty();

        /** The appends that it has received since, by the index at which they end. */
        final Map<Long, Delivered> appends = new HashMap<>();

        /** The nodes that it has asked for a pre-vote since. */
        final Set<String> asked = new HashSet<>();
    }

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof RaftEvent.Started start) {
            followers.remove(start.member());
        } else if (event instanceof Delivered delivered && delivered.message().type() == APPEND) {
            RaftMessage append = delivered.message();
            Follower follower = follower(append.to());
            follower.appends.put(LabMessages.end(append), delivered);
            if (append.term() > follower.leaderTerm) {
                follower.leaderTerm = append.term();
                follower.ack = Optional.empty();
            }
        } else if (event instanceof Sent sent && violation.isEmpty()) {
            send(follower(sent.message().from()), sent);
        }
    }

    private void send(Follower follower, Sent sent) {
        RaftMessage message = sent.message();
        long acknowledged = follower.ack.map(ack -> ack.message().index()).orElse(0L);
        if (message.type() == APPEND_RESPONSE
                && message.term() == follower.leaderTerm
                && message.index() > acknowledged) {
            follower.ack = Optional.of(sent);
            follower.appends.clear();
            follower.asked.clear();
        } else if (campaigns(message) && message.index() < acknowledged) {
            // Another thread may have created a request before the acknowledgement, unless it is of a later term.
            boolean later =
                    message.type() == VOTE ? message.term() > follower.leaderTerm : !follower.asked.add(message.to());
            violation = follower.ack
                    .filter(ack -> later)
                    .map(ack -> result(ack, Optional.ofNullable(follower.appends.get(message.index())), sent));
        }
    }

    private static LabViolation result(Sent ack, Optional<Delivered> cause, Sent campaign) {
        List<RaftEvent> events = new ArrayList<>(List.of(ack, campaign));
        cause.ifPresent(append -> events.add(1, append));
        RaftMessage kept = ack.message();
        return LabViolation.of(
                RaftRule.ACK_KEPT.id(),
                RaftRule.ACK_KEPT.describe(),
                "%s acknowledged entry %s in term %s, but its log ended at entry %s %s"
                        .formatted(
                                kept.from(),
                                kept.index(),
                                kept.term(),
                                campaign.message().index(),
                                cause.isPresent() ? "after a late append" : "when it campaigned"),
                events);
    }

    private Follower follower(String node) {
        return followers.computeIfAbsent(node, first -> new Follower());
    }

    Optional<LabViolation> violation() {
        return violation;
    }
}
