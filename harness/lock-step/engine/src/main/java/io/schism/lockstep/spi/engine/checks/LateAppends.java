package io.schism.lockstep.spi.engine.checks;

import io.schism.checkers.Evidence;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds out whether the log of a stalled member ends up with a late append in place of a committed entry of a later
 * term. An append is late if it ended the member's campaign, and was valid then, but was stored only in a later term.
 */
final class LateAppends {
    private final Set<Position> endedCampaign = new HashSet<>();

    /** The term of each entry that the member has written. */
    private final NavigableMap<Long, Long> log = new TreeMap<>();

    private boolean campaigning;
    private long term;
    private long commit;

    /** The first index that is still overwritten, or 0. */
    private long overwritten;

    private record Fact(boolean overwrittenByLateAppend) {}

    private LateAppends() {}

    /** Adds the fact to the failure of a single member, if it holds. */
    static Evidence withFact(Evidence failure, List<RaftEvent> trace) {
        return failure.nodes().size() == 1 && overwrote(failure.nodes().getFirst(), trace)
                ? EpisodeViolations.withFact(failure, new Fact(true))
                : failure;
    }

    static boolean overwrote(String member, List<RaftEvent> trace) {
        LateAppends state = new LateAppends();
        for (RaftEvent event : trace) {
            if (event instanceof RaftEvent.Sent sent && sent.message().from().equals(member)) {
                state.send(sent.message());
            } else if (event instanceof RaftEvent.Delivered got
                    && got.message().to().equals(member)) {
                state.receive(got.message());
            } else if (event instanceof RaftEvent.Written write
                    && write.member().equals(member)) {
                write.entries().forEach(state::write);
            } else if (event instanceof RaftEvent.Started start
                    && start.member().equals(member)) {
                state.endedCampaign.clear();
                state.campaigning = false;
            }
        }
        return state.overwritten > 0;
    }

    private void send(RaftMessage message) {
        campaigning |= message.type() == MessageType.VOTE || message.type() == MessageType.PRE_VOTE;
        if (message.type() != MessageType.PRE_VOTE && message.type() != MessageType.PRE_VOTE_RESPONSE) {
            term = Math.max(term, message.term());
        }
        commit = Math.max(commit, message.commit());
    }

    private void receive(RaftMessage message) {
        boolean fromLeader = message.type() == MessageType.APPEND || message.type() == MessageType.HEARTBEAT;
        if (campaigning && fromLeader && message.term() >= term) {
            campaigning = false;
            message.entries().forEach(entry -> endedCampaign.add(position(entry)));
        }
    }

    private void write(LogEntry entry) {
        if (entry.index() <= overwritten) {
            overwritten = 0;
        }
        if (endedCampaign.remove(position(entry))
                && overwritten == 0
                && entry.index() <= commit
                && entry.term() < log.getOrDefault(entry.index(), 0L)) {
            overwritten = entry.index();
        }
        log.tailMap(entry.index(), true).clear();
        log.put(entry.index(), entry.term());
    }

    private static Position position(LogEntry entry) {
        return new Position(entry.term(), entry.index());
    }

    private record Position(long term, long index) {}
}
