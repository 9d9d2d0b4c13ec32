package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND;
import static io.schism.checkers.raft.RaftMessage.MessageType.APPEND_RESPONSE;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.maelstromcli.internal.lab.ProgressRule.Stall;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the step at which the latest leader is stuck: replicating, committing or responding. Not thread-safe. */
final class ReplicationProgress implements Consumer<RaftEvent> {
    private final int majority;
    private final Map<String, Exchange> exchanges = new TreeMap<>();
    private String leader = "";
    private long term;
    private long commit;
    private long end;
    private long firstOwn = Long.MAX_VALUE;

    /** The latest append of an earlier leader, and how many there have been. */
    private Optional<Sent> staleAppend = Optional.empty();

    private long staleAppends;

    /**
     * A stall that may still end.
     *
     * @param state differs after any progress
     * @param rounds the round trips so far that could have ended it
     * @param awaitsTimer whether a node may just be waiting to retry
     */
    record Obstacle(Stall stall, List<Object> state, long rounds, boolean awaitsTimer) {}

    /** The messages between the leader and one follower. */
    private static final class Exchange {
        Sent append;
        Optional<Delivered> response = Optional.empty();
        long match;
        long appends;
        long highestPrev;

        /** The indexes to which the leader has backed up. A new one is progress, unlike moving further ahead. */
        final Set<Long> retried = new HashSet<>();

        /** The appends since the last response. */
        long unanswered;

        /** How often the leader has sent an append after receiving a response. */
        long rounds;

        Exchange(Sent append) {
            this.append = append;
        }

        List<RaftEvent> events() {
            return Stream.<RaftEvent>concat(Stream.of(append), response.stream())
                    .toList();
        }
    }

    ReplicationProgress(int majority) {
        this.majority = majority;
    }

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof Sent sent && leads(sent.message())) {
            if (sent.message().term() >= term) {
                lead(sent);
            } else {
                staleAppend = Optional.of(sent);
                staleAppends++;
            }
        } else if (event instanceof Delivered delivered
                && delivered.message().to().equals(leader)) {
            RaftMessage message = delivered.message();
            Exchange exchange = exchanges.get(message.from());
            if (exchange != null
                    && (message.type() == APPEND_RESPONSE || message.type() == MessageType.HEARTBEAT_RESPONSE)) {
                exchange.response = Optional.of(delivered);
                exchange.unanswered = 0;
                exchange.match = Math.max(exchange.match, message.term() == term ? message.index() : 0);
            }
        }
    }

    private void lead(Sent sent) {
        RaftMessage message = sent.message();
        if (message.term() > term) {
            leader = message.from();
            term = message.term();
            commit = 0;
            end = 0;
            firstOwn = Long.MAX_VALUE;
            exchanges.clear();
        }
        commit = Math.max(commit, message.commit());
        end = Math.max(end, LabMessages.end(message));
        if (message.logTerm() == term) {
            firstOwn = Math.min(firstOwn, message.index());
        }
        message.entries().stream()
                .filter(entry -> entry.term() == term)
                .forEach(entry -> firstOwn = Math.min(firstOwn, entry.index()));
        Exchange exchange = exchanges.computeIfAbsent(message.to(), first -> new Exchange(sent));
        exchange.append = sent;
        exchange.appends++;
        if (message.index() < exchange.highestPrev) {
            exchange.retried.add(message.index());
        }
        exchange.highestPrev = Math.max(exchange.highestPrev, message.index());
        exchange.rounds += exchange.unanswered++ == 0 ? 1 : 0;
    }

    /** Returns what keeps the leader from serving a request, of which {@code outcome} says what became of it. */
    Optional<Obstacle> ofRequest(Collection<String> group, String outcome) {
        long next = Math.min(end, Math.max(commit + 1, firstOwn));
        List<Exchange> holders =
                followers(group).filter(exchange -> exchange.match >= next).toList();
        if (holders.size() + 1 < majority) {
            return ofFollowers(group, next);
        }
        Exchange holder = holders.get(0);
        // Without responses to heartbeats, only the leader's own timer is there to count.
        boolean oneWay = holder.unanswered > 1;
        long rounds = oneWay ? holder.appends : holder.rounds;
        if (next > commit && next >= firstOwn && holder.append.message().type() == APPEND) {
            String what = "a majority acknowledged entry " + next + ", but " + leader + " never committed it";
            return Optional.of(new Obstacle(
                    new Stall(ProgressRule.COMMIT_ADVANCES, what, holder.events()),
                    List.of(term, next, oneWay),
                    rounds,
                    oneWay));
        }
        String what = "%s led term %s, sent %s and committed %s, but %s"
                .formatted(leader, term, end == 1 ? "1 entry" : end + " entries", commit, outcome);
        return Optional.of(new Obstacle(
                new Stall(ProgressRule.CLIENT_SERVED, what, holder.events()), List.of(term, oneWay), rounds, oneWay));
    }

    /** Returns an earlier leader that keeps sending appends although it receives those of the latest one. */
    Optional<Obstacle> ofStaleLeader(Collection<String> group) {
        return staleAppend.flatMap(stale -> followers(group)
                .map(exchange -> exchange.append)
                .filter(append -> append.message().to().equals(stale.message().from()))
                .findFirst()
                .map(append -> new Stall(
                        ProgressRule.LEADER_STEPS_DOWN,
                        "%s kept leading term %s, although %s led term %s"
                                .formatted(
                                        stale.message().from(), stale.message().term(), leader, term),
                        List.of(append, stale)))
                .map(stall -> new Obstacle(stall, List.of(term, stale.message().term()), staleAppends, false)));
    }

    /** Returns what keeps a follower from acknowledging the leader's log. */
    Optional<Obstacle> ofFollowers(Collection<String> group) {
        return ofFollowers(group, end);
    }

    private Optional<Obstacle> ofFollowers(Collection<String> group, long index) {
        return followers(group)
                .filter(exchange -> exchange.match < index)
                .findFirst()
                .map(this::lagging);
    }

    private Obstacle lagging(Exchange exchange) {
        RaftMessage append = exchange.append.message();
        boolean silent = exchange.unanswered > 1 || exchange.response.isEmpty();
        boolean rejects = !silent
                && exchange.response
                        .map(Delivered::message)
                        .filter(response -> response.type() == APPEND_RESPONSE && response.rejected())
                        .isPresent();
        String what;
        if (silent) {
            what = "%s did not respond to the appends of %s".formatted(append.to(), leader);
        } else if (rejects) {
            what = "%s kept rejecting the append after entry %s of term %s, and %s kept sending it"
                    .formatted(append.to(), append.index(), append.logTerm(), leader);
        } else {
            what = "%s accepted the appends of %s, but they never reached entry %s"
                    .formatted(append.to(), leader, exchange.match + 1);
        }
        return new Obstacle(
                new Stall(ProgressRule.FOLLOWER_CATCHES_UP, what, exchange.events()),
                List.of(term, append.to(), exchange.match, exchange.retried.size(), silent, rejects),
                silent ? exchange.appends : exchange.rounds,
                !rejects);
    }

    private Stream<Exchange> followers(Collection<String> group) {
        return exchanges.values().stream()
                .filter(exchange -> group.contains(leader)
                        && group.contains(exchange.append.message().to()));
    }
}
