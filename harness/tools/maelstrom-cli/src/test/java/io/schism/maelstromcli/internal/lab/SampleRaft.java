package io.schism.maelstromcli.internal.lab;

import io.schism.base.spi.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;

/** A Raft node with the messages of {@code examples/raft.py}, shorter timers, and one seeded bug. Not thread-safe. */
final class SampleRaft {
    private static final long HEARTBEAT_NANOS = Duration.ofMillis(40).toNanos();
    private static final long ELECTION_NANOS = Duration.ofMillis(150).toNanos();
    private static final int MAX_ENTRIES_PER_APPEND = 50;

    enum Bug {
        NONE,
        /** Correct too, with timeouts that the delays of a busy machine do not blur. */
        NONE_WITH_WIDE_TIMEOUTS,
        COMMITS_ALONE,
        VOTES_TWICE,
        FORGETS_VOTE,
        IGNORES_CANDIDATE_LOG,
        READS_LOCALLY,
        CRASHES_ON_READS_AS_FOLLOWER
    }

    private enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    /** What survives a restart. The first entry is a placeholder, so that log indexes start at 1. */
    static final class Storage {
        private final List<JsonNode> log = new ArrayList<>(List.of(JSON.createObjectNode()));
        private int term;
        private String vote = "";
    }

    static final ObjectMapper JSON = Json.plainMapper();

    private final Bug bug;
    private final Storage storage;
    private final List<JsonNode> log;
    private final Consumer<JsonNode> output;
    private final String name;
    private final List<String> peers = new ArrayList<>();
    private final Set<String> votes = new HashSet<>();
    private final Map<String, Integer> next = new HashMap<>();
    private final Map<String, Integer> match = new HashMap<>();
    private final Map<JsonNode, JsonNode> values = new HashMap<>();
    private final Set<JsonNode> rejectedKeys = new HashSet<>();
    private Role role = Role.FOLLOWER;
    private int commit;
    private long deadline;

    SampleRaft(Bug bug, Storage storage, JsonNode init, Consumer<JsonNode> output) {
        this.bug = bug;
        this.storage = storage;
        this.log = storage.log;
        this.output = output;
        this.name = init.at("/body/node_id").asString();
        init.at("/body/node_ids").forEach(node -> peers.add(node.asString()));
        peers.remove(name);
        if (bug == Bug.FORGETS_VOTE) {
            storage.vote = "";
        }
        resetElectionTimer();
        respond(init, Map.of("type", "init_ok"));
    }

    long nanosUntilTimeout() {
        return deadline - System.nanoTime();
    }

    void timeout() {
        if (role == Role.LEADER) {
            replicate();
            return;
        }
        role = Role.CANDIDATE;
        storage.term++;
        storage.vote = name;
        votes.clear();
        resetElectionTimer();
        peers.forEach(
                peer -> sendToPeer(peer, Map.of("type", "request_vote", "last", last(), "last_term", termAt(last()))));
    }

    void receive(JsonNode message) {
        String sender = message.path("src").asString();
        JsonNode body = message.path("body");
        int term = body.path("term").asInt();
        if (term > storage.term) {
            if (role == Role.LEADER) {
                resetElectionTimer();
            }
            role = Role.FOLLOWER;
            storage.term = term;
            storage.vote = "";
        }
        boolean current = term == storage.term;
        switch (body.path("type").asString()) {
            case "request_vote" -> onVoteRequest(sender, body, current);
            case "vote" -> onVote(sender, body, current);
            case "append" -> onAppend(sender, body, current);
            case "appended" -> onAppended(sender, body, current);
            default -> onRequest(message);
        }
    }

    private void onVoteRequest(String peer, JsonNode body, boolean current) {
        int lastTerm = body.path("last_term").asInt();
        boolean upToDate = lastTerm == termAt(last()) ? body.path("last").asInt() >= last() : lastTerm > termAt(last());
        boolean free = storage.vote.isEmpty() || storage.vote.equals(peer) || bug == Bug.VOTES_TWICE;
        boolean granted = current && free && (upToDate || bug == Bug.IGNORES_CANDIDATE_LOG);
        if (granted) {
            storage.vote = peer;
            resetElectionTimer();
        }
        sendToPeer(peer, Map.of("type", "vote", "granted", granted));
    }

    private void onVote(String peer, JsonNode body, boolean current) {
        if (!current || role != Role.CANDIDATE || !body.path("granted").asBoolean()) {
            return;
        }
        votes.add(peer);
        if (votes.size() >= peers.size() / 2) {
            role = Role.LEADER;
            rejectedKeys.clear();
            for (String follower : peers) {
                next.put(follower, log.size());
                match.put(follower, 0);
            }
            replicate();
        }
    }

    private void replicate() {
        deadline = System.nanoTime() + HEARTBEAT_NANOS;
        next.forEach((peer, first) -> {
            List<JsonNode> entries = log.subList(first, Math.min(log.size(), first + MAX_ENTRIES_PER_APPEND));
            sendToPeer(
                    peer,
                    Map.of(
                            "type",
                            "append",
                            "prev",
                            first - 1,
                            "prev_term",
                            termAt(first - 1),
                            "entries",
                            entries,
                            "commit",
                            commit));
        });
    }

    private void onAppend(String peer, JsonNode body, boolean current) {
        if (current) {
            role = Role.FOLLOWER;
            resetElectionTimer();
        }
        int index = body.path("prev").asInt();
        if (!current
                || index > last()
                || termAt(index) != body.path("prev_term").asInt()) {
            sendToPeer(peer, Map.of("type", "appended", "match", 0, "ok", false));
            return;
        }
        for (JsonNode entry : body.path("entries")) {
            index++;
            if (index > last() || termAt(index) != entry.path("term").asInt()) {
                log.subList(index, log.size()).clear();
                log.add(entry);
            }
        }
        commitUpTo(Math.min(index, body.path("commit").asInt()));
        sendToPeer(peer, Map.of("type", "appended", "match", index, "ok", true));
    }

    private void onAppended(String peer, JsonNode body, boolean current) {
        if (!current || role != Role.LEADER) {
            return;
        }
        next.put(peer, match.merge(peer, body.path("match").asInt(), Math::max) + 1);
        int onMajority = match.values().stream().sorted().toList().get(peers.size() / 2);
        if (termAt(onMajority) == storage.term) {
            commitUpTo(onMajority);
        }
    }

    private void onRequest(JsonNode request) {
        boolean read = isRead(request);
        if (read && role != Role.LEADER) {
            rejectedKeys.add(request.at("/body/key"));
        }
        // A single read can reach a leader that has just been deposed, which depends on the timers.
        if (bug == Bug.CRASHES_ON_READS_AS_FOLLOWER && rejectedKeys.size() > 1) {
            throw new IllegalStateException("seeded bug");
        } else if (role != Role.LEADER) {
            respond(request, Map.of("type", "error", "code", 11));
        } else if (read && bug == Bug.READS_LOCALLY) {
            respond(request, execute(request));
        } else {
            log.add(JSON.valueToTree(Map.of("term", storage.term, "request", request)));
            if (bug == Bug.COMMITS_ALONE) {
                commitUpTo(last());
            }
        }
    }

    private void commitUpTo(int index) {
        while (commit < index) {
            JsonNode request = log.get(++commit).path("request");
            Map<String, Object> response = execute(request);
            if (role == Role.LEADER && termAt(commit) == storage.term) {
                respond(request, response);
            }
        }
    }

    private Map<String, Object> execute(JsonNode request) {
        JsonNode key = request.at("/body/key");
        if (!isRead(request)) {
            values.put(key, request.at("/body/value"));
            return Map.of("type", "write_ok");
        }
        JsonNode value = values.get(key);
        return value == null ? Map.of("type", "error", "code", 20) : Map.of("type", "read_ok", "value", value);
    }

    private static boolean isRead(JsonNode request) {
        return request.at("/body/type").asString().equals("read");
    }

    private int last() {
        return log.size() - 1;
    }

    private int termAt(int index) {
        return log.get(index).path("term").asInt();
    }

    private void resetElectionTimer() {
        long longest = (bug == Bug.NONE_WITH_WIDE_TIMEOUTS ? 8 : 2) * ELECTION_NANOS;
        deadline = System.nanoTime() + ThreadLocalRandom.current().nextLong(ELECTION_NANOS, longest);
    }

    private void respond(JsonNode request, Map<String, Object> fields) {
        send(request.path("src").asString(), fields, "in_reply_to", request.at("/body/msg_id"));
    }

    private void sendToPeer(String peer, Map<String, Object> fields) {
        send(peer, fields, "term", storage.term);
    }

    private void send(String to, Map<String, Object> fields, String key, Object value) {
        Map<String, Object> body = new HashMap<>(fields);
        body.put(key, value);
        output.accept(JSON.valueToTree(Map.of("src", name, "dest", to, "body", body)));
    }
}
