package io.schism.maelstrom.spi.raft;

import static java.util.stream.Collectors.joining;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.checkers.raft.RaftMessage.MessageType;
import io.schism.maelstrom.spi.raft.OpenRequests.Request;
import io.schism.maelstrom.spi.raft.PeerBody.Rpc;
import io.schism.maelstrom.spi.raft.RaftVocabulary.MappingKey;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * Translates the JSON messages of one cluster into Raft messages. A wrong guess would blame a correct node, so it gives
 * up on a message whose meaning is in doubt. Not thread-safe.
 */
final class RaftTranslator {
    /** The fields of the messages that follow a vote request. */
    private static final List<MappingKey> LATER_FIELDS = List.of(
            MappingKey.VOTE_GRANTED,
            MappingKey.PREV_LOG_INDEX,
            MappingKey.PREV_LOG_TERM,
            MappingKey.ENTRIES,
            MappingKey.LEADER_COMMIT,
            MappingKey.SUCCESS);

    private final RaftVocabulary vocabulary;
    private final Map<Route, OpenRequests> open = new HashMap<>();
    /** The furthest acknowledgement on each route, in its latest term. */
    private final Map<Route, RaftMessage> acknowledged = new HashMap<>();
    /** The fields that have appeared. Go leaves out a field that is zero, so these may be missing later. */
    private final Set<MappingKey> seen = EnumSet.noneOf(MappingKey.class);
    /** The exchanges in which an acceptance has been recognized. */
    private final Set<Rpc> accepted = EnumSet.noneOf(Rpc.class);
    /** For each exchange, a message that may have been an acceptance. */
    private final Map<Rpc, NotUnderstoodException> doubts = new EnumMap<>(Rpc.class);

    private final OpenRequests.Habits habits = new OpenRequests.Habits();
    private final MatchField matchField = new MatchField();
    private @Nullable LogNumbering numbering;
    private Optional<String> outOfRange = Optional.empty();

    /** Whether the response to a pre-vote differs from that to a vote request. */
    private boolean marksPreVotes;

    private record Route(String from, String to) {}

    /** Says in one line which message was not understood, and what to do about it. */
    static final class NotUnderstoodException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotUnderstoodException(String from, PeerBody body, String remedy) {
            super(from + " sent " + body + ", " + remedy, null, false, false);
        }
    }

    RaftTranslator(RaftVocabulary vocabulary) {
        this.vocabulary = vocabulary;
    }

    /**
     * Translates a message that is being sent; empty if it matters to no rule.
     *
     * @throws NotUnderstoodException if the rules cannot be checked without knowing more about the message
     */
    Optional<RaftMessage> sent(String from, String to, PeerBody body) {
        if (body.isIgnored()) {
            return Optional.empty();
        } else if (body.typeContains("snapshot")) {
            throw new NotUnderstoodException(from, body, "but snapshots are not understood; turn them off");
        }
        OpenRequests requests = requests(to, from);
        String id = body.text("inreplyto");
        long term = body.number(MappingKey.TERM).orElse(0L);
        if (requests.has(id) && body.isResponse().orElse(true)) {
            return requests.takeById(id, term).map(request -> response(from, to, body, request));
        }
        Optional<Rpc> rpc = body.rpcByType().or(body::rpcByFields);
        if (rpc.isEmpty()) {
            NotUnderstoodException unknown = unknownType(from, body);
            // Before the first election, nodes have nothing to say to each other but Raft.
            if (body.number(MappingKey.TERM).isPresent()
                    || (numbering == null && body.hasUnknownField(JsonNode::isNumber))) {
                throw unknown;
            }
            Stream.of(Rpc.values()).forEach(any -> doubts.putIfAbsent(any, unknown));
            return Optional.empty();
        } else if (body.isResponse().orElse(false)) {
            marksPreVotes |= body.isPreVote();
            Predicate<MessageType> kind = type -> rpcOf(type) == rpc.get() && fits(type, body);
            return (body.accepts(rpc.get()).orElse(false)
                            ? requests.takeAccepted(
                                    kind, term, rpc.get() == Rpc.APPEND ? claimedEnd(body, requests) : Optional.empty())
                            : requests.takeRefused(kind, term))
                    .map(request -> response(from, to, body, request));
        }
        return Optional.of(rpc.get() == Rpc.VOTE ? vote(from, to, body) : append(from, to, body));
    }

    /** Notes that a translated message has reached its receiver. */
    void delivered(RaftMessage message, String id) {
        switch (message.type()) {
            case PRE_VOTE, VOTE, APPEND, HEARTBEAT ->
                requests(message.from(), message.to()).add(id, message);
            default -> {}
        }
    }

    /** Notes that a node has started, and will not respond to what its previous process received. */
    void started(String node) {
        open.keySet().removeIf(route -> route.to().equals(node));
    }

    /** Returns a sentence for each way in which the translated indexes differ from those that were sent. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        outOfRange.ifPresent(notes::add);
        if (numbering != null && numbering.offset() != 0) {
            notes.add("Entries are numbered as in the paper: entry 1 has the index " + (1 + numbering.offset())
                    + " in your messages.");
        }
        return notes;
    }

    private OpenRequests requests(String from, String to) {
        return open.computeIfAbsent(new Route(from, to), route -> new OpenRequests(habits));
    }

    private static Rpc rpcOf(MessageType request) {
        return request == MessageType.VOTE || request == MessageType.PRE_VOTE ? Rpc.VOTE : Rpc.APPEND;
    }

    private boolean fits(MessageType request, PeerBody response) {
        return switch (request) {
            case VOTE -> !response.isPreVote();
            case PRE_VOTE -> response.isPreVote() || !marksPreVotes;
            case HEARTBEAT ->
                response.typeContains("heartbeat")
                        || response.accepts(Rpc.APPEND).isPresent();
            default -> true;
        };
    }

    private RaftMessage vote(String from, String to, PeerBody body) {
        require(from, body, MappingKey.TERM, MappingKey.LAST_LOG_INDEX, MappingKey.LAST_LOG_TERM);
        long term = body.number(MappingKey.TERM).orElse(0L);
        long last = body.index(MappingKey.LAST_LOG_INDEX);
        long lastTerm = body.number(MappingKey.LAST_LOG_TERM).orElse(0L);
        if (numbering == null) {
            if (Math.abs(last) > 1) {
                throw new NotUnderstoodException(
                        from, body, "although the log of a new cluster is empty; keep its files in $SCHISM_DATA");
            } else if (term < 1 && !body.isPreVote()) {
                throw new NotUnderstoodException(from, body, "but terms below 1 are not understood; start at 1");
            }
            numbering = new LogNumbering(term, last, lastTerm);
        }
        long index = numbering.last(from, last, lastTerm);
        return RaftMessage.of(body.isPreVote() ? MessageType.PRE_VOTE : MessageType.VOTE, from, to, term)
                .at(index == 0 ? 0 : lastTerm, index);
    }

    private RaftMessage append(String from, String to, PeerBody body) {
        LogNumbering indexes = numbering;
        if (indexes == null) {
            throw new NotUnderstoodException(from, body, "before any vote request; the rules need an election");
        }
        requireAcceptance(Rpc.VOTE);
        long term = body.number(MappingKey.TERM).orElse(0L);
        if (body.typeContains("heartbeat")
                && body.number(MappingKey.PREV_LOG_INDEX).isEmpty()
                && body.entries().isEmpty()) {
            return RaftMessage.of(MessageType.HEARTBEAT, from, to, term);
        }
        require(
                from,
                body,
                MappingKey.TERM,
                MappingKey.PREV_LOG_INDEX,
                MappingKey.PREV_LOG_TERM,
                MappingKey.ENTRIES,
                MappingKey.LEADER_COMMIT);
        List<PeerBody> all = body.entries().orElse(List.of());
        List<PeerBody> sent = all.stream()
                .dropWhile(entry ->
                        entry.number(MappingKey.TERM).filter(indexes::isEmpty).isPresent())
                .toList();
        int placeholders = all.size() - sent.size();
        long prevTerm =
                placeholders > 0 ? 0 : body.number(MappingKey.PREV_LOG_TERM).orElse(0L);
        long leaderCommit = body.index(MappingKey.LEADER_COMMIT);
        long prevIndex = body.index(MappingKey.PREV_LOG_INDEX) + placeholders;
        if (body.isNull(MappingKey.PREV_LOG_INDEX)) {
            indexes.sawNullIndex();
        } else if (indexes.precedesLog(prevIndex)
                && !(sent.isEmpty() && indexes.isEmpty(prevTerm))
                && outOfRange.isEmpty()) {
            outOfRange =
                    Optional.of("%s sent prevLogIndex %s, which is before the start of its log and was read as %s: %s"
                            .formatted(from, prevIndex - placeholders, indexes.offset(), body.abbreviated()));
        }
        long prev = indexes.prev(to, prevIndex, prevTerm, !sent.isEmpty(), leaderCommit);
        List<LogEntry> entries = new ArrayList<>();
        for (PeerBody entry : sent) {
            // An entry whose term is not recognized gets term 0 and no digest, which no rule compares.
            long entryTerm = entry.number(MappingKey.TERM).orElse(0L);
            entries.add(new LogEntry(entryTerm, prev + entries.size() + 1, entryTerm == 0 ? 0 : entry.digest(), null));
        }
        indexes.endsAt(from, prev + entries.size());
        long commit = indexes.commit(leaderCommit);
        if (commit > 0) {
            requireAcceptance(Rpc.APPEND);
        }
        return RaftMessage.of(MessageType.APPEND, from, to, term)
                .at(prev == 0 ? 0 : prevTerm, prev)
                .withEntries(entries)
                .withCommit(commit);
    }

    private RaftMessage response(String from, String to, PeerBody body, Request request) {
        Rpc rpc = rpcOf(request.type());
        Optional<Boolean> accepts = body.accepts(rpc);
        if (accepts.isEmpty() && request.type() != MessageType.HEARTBEAT) {
            String key = (rpc == Rpc.VOTE ? MappingKey.VOTE_GRANTED : MappingKey.SUCCESS).id;
            doubts.put(rpc, mapping(from, body, key + " = FIELD (or " + body.type() + ", if that type means yes)"));
        }
        long term = body.number(MappingKey.TERM).orElse(0L);
        // A later term makes the requester step down, whatever else the response says. An earlier one was read before
        // the request was handled.
        boolean yes = accepts.orElse(false) && term <= request.term();
        MessageType type = switch (request.type()) {
            case PRE_VOTE -> MessageType.PRE_VOTE_RESPONSE;
            case VOTE -> MessageType.VOTE_RESPONSE;
            case HEARTBEAT -> MessageType.HEARTBEAT_RESPONSE;
            default -> MessageType.APPEND_RESPONSE;
        };
        RaftMessage response =
                RaftMessage.of(type, from, to, yes ? request.term() : term).withRejected(!yes);
        if (yes) {
            accepted.add(rpc);
        }
        return yes && type == MessageType.APPEND_RESPONSE ? acknowledge(response, request, match(body)) : response;
    }

    /** A follower may claim more than the request's entries, which counts as far as earlier requests support it. */
    private RaftMessage acknowledge(RaftMessage response, Request request, Optional<Long> claim) {
        RaftMessage furthest = acknowledged.merge(
                new Route(response.from(), response.to()),
                response.at(0, request.end()),
                (old, next) -> old.term() == next.term() && old.index() > next.index() ? old : next);
        if (numbering != null) {
            numbering.endsAt(response.from(), furthest.index());
        }
        return response.at(0, Math.max(request.end(), Math.min(claim.orElse(0L), furthest.index())));
    }

    /** Returns where the append ends that an acknowledgement belongs to, if it says. */
    private Optional<Long> claimedEnd(PeerBody ack, OpenRequests requests) {
        Map<String, Long> numbers = ack.otherNumbers();
        requests.commonEnd().ifPresent(end -> matchField.learn(numbers, end));
        return match(ack).or(() -> matchField.in(numbers));
    }

    private Optional<Long> match(PeerBody response) {
        return numbering == null
                ? Optional.empty()
                : response.number(MappingKey.MATCH_INDEX).map(numbering::match);
    }

    /** Stops before a leader is blamed for lacking a quorum whose acceptances may just not have been recognized. */
    private void requireAcceptance(Rpc rpc) {
        NotUnderstoodException doubt = doubts.get(rpc);
        if (doubt != null && !accepted.contains(rpc)) {
            throw doubt;
        }
    }

    /** A missing field is zero, unless another field may be it. */
    private void require(String from, PeerBody body, MappingKey... keys) {
        List<MappingKey> missing = new ArrayList<>();
        for (MappingKey key : keys) {
            boolean list = key == MappingKey.ENTRIES;
            boolean present =
                    list ? body.entries().isPresent() : body.number(key).isPresent();
            if (present || (key != MappingKey.TERM && body.isNull(key))) {
                seen.add(key);
            } else if (key == MappingKey.TERM || (!seen.contains(key) && mayHaveAnotherName(key, body, keys))) {
                missing.add(key);
            }
        }
        if (!missing.isEmpty()) {
            throw mapping(from, body, lines(missing.stream()));
        }
    }

    /** A mapping may be misspelled, and a name may belong to another message, so no value must remain unread. */
    private boolean mayHaveAnotherName(MappingKey key, PeerBody body, MappingKey... keysOfMessage) {
        Predicate<JsonNode> kind = key == MappingKey.ENTRIES ? JsonNode::isArray : JsonNode::isNumber;
        return (!vocabulary.maps(key) && body.hasUnknownField(kind))
                || body.hasFieldBesides(
                        kind.and(value -> value.isNumber() ? PeerBody.wrapped(value) != 0 : !value.isEmpty()),
                        keysOfMessage);
    }

    private NotUnderstoodException unknownType(String from, PeerBody body) {
        if (numbering == null) {
            Stream<MappingKey> missing = Stream.of(MappingKey.TERM, MappingKey.LAST_LOG_INDEX, MappingKey.LAST_LOG_TERM)
                    .filter(key -> body.number(key).isEmpty());
            return mapping(from, body, ("RequestVote = " + body.type() + "; " + lines(missing)).replaceAll("; $", ""));
        }
        return mapping(
                from,
                body,
                "KEY = " + body.type() + ", where KEY is RequestVoteResponse, AppendEntries, AppendEntriesResponse"
                        + " or Ignore");
    }

    private static String lines(Stream<MappingKey> keys) {
        return keys.map(key -> key.id + " = FIELD").collect(joining("; "));
    }

    /** Asks for these lines. Before the first append, also asks for the fields that only later messages will show. */
    private NotUnderstoodException mapping(String from, PeerBody body, String lines) {
        String later = seen.contains(MappingKey.PREV_LOG_INDEX) || accepted.contains(Rpc.APPEND)
                ? ""
                : lines(LATER_FIELDS.stream()
                        .filter(key -> !vocabulary.maps(key) && !seen.contains(key) && !lines.contains(key.id + " ="))
                        .filter(key -> key != MappingKey.VOTE_GRANTED || !accepted.contains(Rpc.VOTE)));
        return new NotUnderstoodException(
                from,
                body,
                "which is not understood; add to a --mapping file, one per line: " + lines
                        + (later.isEmpty() ? "" : "; and, if your other messages have other names for them: " + later));
    }
}
