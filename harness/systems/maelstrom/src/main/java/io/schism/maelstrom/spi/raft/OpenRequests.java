package io.schism.maelstrom.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The requests that one node has received from another and not yet responded to. A response means little without its
 * request: in the paper, it says neither which entries it acknowledges nor which vote it grants. Not thread-safe.
 */
final class OpenRequests {
    private static final int LIMIT = 4096;

    private final List<Request> open = new ArrayList<>();
    private boolean respondsToHeartbeats;

    /** A request without its entries. {@code id} is its {@code msg_id}, and {@code end} the index of its last entry. */
    record Request(String id, MessageType type, long term, long end, boolean hasEntries) {}

    void add(String id, RaftMessage request) {
        int entries = request.entries().size();
        open.add(new Request(id, request.type(), request.term(), request.index() + entries, entries > 0));
        if (open.size() > LIMIT) {
            open.remove(0);
        }
    }

    boolean has(String id) {
        return !id.isEmpty() && open.stream().anyMatch(request -> request.id().equals(id));
    }

    /** Removes the request that a response names. A restart can reuse an id, so one of the same term is preferred. */
    Optional<Request> takeById(String id, long term) {
        List<Request> named = those(open, request -> request.id().equals(id));
        Optional<Request> found =
                prefer(named, request -> request.term() == term).stream().findFirst();
        found.ifPresent(open::remove);
        return found;
    }

    /**
     * Removes the request of an acceptance that names none, and those before it. That is the oldest one that fits,
     * since a node handles its input in order.
     *
     * @param match the index that the response acknowledges, if it says
     */
    Optional<Request> takeAccepted(Predicate<MessageType> kind, long term, Optional<Long> match) {
        List<Request> inTerm = prefer(ofKind(kind), request -> request.term() == term);
        List<Request> fitting = prefer(inTerm, request -> match.equals(Optional.of(request.end())));
        if (fitting.isEmpty()) {
            return Optional.empty();
        }
        respondsToHeartbeats |=
                fitting.stream().allMatch(request -> request.type() == MessageType.APPEND && !request.hasEntries());
        Request found = (respondsToHeartbeats ? fitting : prefer(fitting, Request::hasEntries)).get(0);
        open.subList(0, open.indexOf(found) + 1).removeIf(request -> kind.test(request.type()));
        return Optional.of(found);
    }

    /** Removes the oldest request, for a refusal that names none. Its term and index need not be the request's. */
    Optional<Request> takeRefused(Predicate<MessageType> kind) {
        Optional<Request> oldest = ofKind(kind).stream().findFirst();
        oldest.ifPresent(open::remove);
        return oldest;
    }

    private List<Request> ofKind(Predicate<MessageType> kind) {
        return those(open, request -> kind.test(request.type()));
    }

    private static List<Request> prefer(List<Request> requests, Predicate<Request> better) {
        List<Request> preferred = those(requests, better);
        return preferred.isEmpty() ? requests : preferred;
    }

    private static List<Request> those(List<Request> requests, Predicate<Request> test) {
        return requests.stream().filter(test).toList();
    }
}
