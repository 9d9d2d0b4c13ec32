package io.schism.checkers.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Finds the ReadIndex requests that a leader asks to confirm again, after it has gone on to a later one. Its heartbeats
 * show the order in which it took up requests, which deliveries do not: a paused leader finds a request and its retry
 * waiting together, and its own requests cross no link. Not thread-safe.
 */
final class RepeatedConfirmations {
    private static final int MAX_REQUESTS_PER_LINK = 1024;

    /** By link, because only there does the trace keep the leader's order. The latest request comes last. */
    private final Map<List<String>, SequencedMap<Long, Turns>> links = new HashMap<>();

    /** The positions at which the leader first and last turned to a request. */
    private record Turns(long first, long last) {}

    void add(Traced heartbeat) {
        RaftMessage message = heartbeat.message();
        if (message.request() == 0) {
            return;
        }
        SequencedMap<Long, Turns> recent =
                links.computeIfAbsent(List.of(message.from(), message.to()), _ -> new LinkedHashMap<>());
        if (!recent.isEmpty() && recent.lastEntry().getKey() == message.request()) {
            return;
        }
        Turns before = recent.get(message.request());
        long position = heartbeat.position();
        recent.putLast(message.request(), new Turns(before == null ? position : before.first(), position));
        if (recent.size() > MAX_REQUESTS_PER_LINK) {
            recent.pollFirstEntry();
        }
    }

    /** Returns whether a leader asked a member to confirm one request before a position, and again after it. */
    boolean span(String leader, String member, long position) {
        SequencedMap<Long, Turns> recent = links.get(List.of(leader, member));
        return recent != null
                && recent.values().stream().anyMatch(turns -> turns.first() < position && position < turns.last());
    }
}
