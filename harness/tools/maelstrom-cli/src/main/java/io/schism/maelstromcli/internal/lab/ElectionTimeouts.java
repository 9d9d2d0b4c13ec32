package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds the moments at which election timers fire. A request that is only sent again is none. Not thread-safe. */
final class ElectionTimeouts implements Consumer<RaftEvent> {
    private final List<Timeout> timeouts = new ArrayList<>();
    private final Map<String, RaftEvent> timerStarts = new HashMap<>();
    private final Map<String, Long> campaignTerms = new HashMap<>();

    /** For each node with pre-votes, one peer. Pre-votes keep their term, so each one to that peer is a new round. */
    private final Map<String, String> preVotePeers = new HashMap<>();

    /**
     * A timer that fired.
     *
     * @param start the node's previous campaign, or the last append that it received; empty if it led since
     */
    record Timeout(Sent campaign, Optional<RaftEvent> start) {
        String node() {
            return campaign.message().from();
        }

        /** Returns for how long the timer ran, in nanoseconds, if its start is known. */
        long nanos() {
            return campaign.time() - start.orElseThrow().time();
        }
    }

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof Delivered delivered && leads(delivered.message())) {
            timerStarts.put(delivered.message().to(), event);
        } else if (event instanceof Sent sent && leads(sent.message())) {
            timerStarts.remove(sent.message().from());
        } else if (event instanceof Sent sent && beginsRound(sent.message())) {
            timeouts.add(new Timeout(
                    sent, Optional.ofNullable(timerStarts.put(sent.message().from(), event))));
        }
    }

    private boolean beginsRound(RaftMessage message) {
        if (message.type() == PRE_VOTE) {
            return preVotePeers
                    .computeIfAbsent(message.from(), first -> message.to())
                    .equals(message.to());
        }
        boolean newTerm = message.type() == VOTE && message.term() > campaignTerms.getOrDefault(message.from(), 0L);
        if (newTerm) {
            campaignTerms.put(message.from(), message.term());
        }
        return newTerm && !preVotePeers.containsKey(message.from());
    }

    /** Returns the timeouts of all nodes since a time, in order. */
    List<Timeout> since(long time) {
        return timeouts.stream()
                .filter(timeout -> timeout.campaign().time() >= time)
                .toList();
    }
}
