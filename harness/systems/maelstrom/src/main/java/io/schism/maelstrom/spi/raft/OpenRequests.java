package io.schism.maelstrom.spi.raft;

import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.raft.RaftMessage.MessageType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The requests that one node has received from another and not yet responded to. A response means little without its
 * request: in the paper, it says neither which entries it acknowledges nor which vote it grants. Not thread-safe.
 */
final class OpenRequests {
    private static final int LIMIT = 4096;
    private static final int TAKEN_LIMIT = 256;

    private final List<Request> open = new ArrayList<>();

    /** The latest requests that were taken without an id, and so perhaps by the wrong response. */
    private final List<Request> taken = new ArrayList<>();

    /** The open requests that have been refused if the node ignores those of earlier terms. */
    private final Set<Request> perhapsRefused = new HashSet<>();

    private final Habits habits;
    private long received;

    /** What the responses of a cluster have shown about its program. */
    static final class Habits {
        private boolean respondsToHeartbeats;
        private boolean inexactMatchIndex;

        /** Whether a response carries the term that its sender had before the request. */
        private boolean sendsOldTerm;

        private final Set<MessageType> refusedWhenStale = EnumSet.noneOf(MessageType.class);
    }

    OpenRequests(Habits habits) {
        this.habits = habits;
    }

    /** A request without its entries. {@code id} is its {@code msg_id}, and {@code end} the index of its last entry. */
    record Request(long number, String id, MessageType type, long term, long end, boolean hasEntries) {}

    void add(String id, RaftMessage request) {
        int entries = request.entries().size();
        open.add(new Request(received++, id, request.type(), request.term(), request.index() + entries, entries > 0));
        if (open.size() > LIMIT) {
            take(open.get(0));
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
     * Removes the request of an acceptance that names none. If its term and index do not identify one, that is the
     * oldest one that fits, since most nodes handle their input in order.
     *
     * @param match the index that the response acknowledges, if it says
     */
    Optional<Request> takeAccepted(Predicate<MessageType> kind, long term, Optional<Long> match) {

        Predicate<Request> inTerm = request -> request.term() == term;
        Predicate<Request> matches = request -> match.isEmpty() || match.get() == request.end();
        if (ofKind(kind).stream().noneMatch(inTerm.and(matches))) {
            // Another response may have taken its request: those of a node with several threads overtake each other.
            Optional<Request> overtaken = lastTaken(kind, inTerm.and(matches));
            habits.sendsOldTerm |= ofKind(kind).stream().noneMatch(inTerm)
                    && lastTaken(kind, inTerm).isEmpty()
                    && ofKind(kind).stream()
                            .anyMatch(request -> request.term() > term && request.type() != MessageType.PRE_VOTE);
            habits.inexactMatchIndex |=
                    ofKind(kind).stream().anyMatch(inTerm) && overtaken.isEmpty() && match.orElse(0L) > 0;

            boolean preVote = ofKind(kind).stream().anyMatch(request -> request.type() == MessageType.PRE_VOTE);
            if (overtaken.isPresent()
                    && !preVote
                    && !habits.sendsOldTerm
                    && !(match.isPresent() && habits.inexactMatchIndex)) {
                return overtaken;
            }
        }
        List<Request> current = prefer(prefer(ofKind(kind), request -> request.term() >= term), inTerm);
        List<Request> fitting = prefer(prefer(current, matches), request -> !perhapsRefused.contains(request));
        if (fitting.isEmpty()) {
            return Optional.empty();
        }
        habits.respondsToHeartbeats |=
                fitting.stream().allMatch(request -> request.type() == MessageType.APPEND && !request.hasEntries());
        Request found = (habits.respondsToHeartbeats ? fitting : prefer(fitting, Request::hasEntries)).get(0);
        those(open, request -> kind.test(request.type()) && request.number() <= found.number())
                .forEach(this::take);
        return Optional.of(found);
    }

    /** Removes the request of a refusal that names none: the oldest one of an earlier term, or else the oldest. */
    Optional<Request> takeRefused(Predicate<MessageType> kind, long term) {
        Optional<Request> found = prefer(
                        prefer(ofKind(kind), request -> request.term() < term),
                        request -> !perhapsRefused.contains(request))
                .stream()
                .findFirst();
        found.ifPresent(this::take);
        found.filter(request -> request.term() < term && !habits.refusedWhenStale.contains(request.type()))
                .ifPresent(stale -> ofKind(kind).stream()
                        .filter(request -> request.term() >= term && !perhapsRefused.contains(request))
                        .findFirst()
                        .ifPresentOrElse(perhapsRefused::add, () -> habits.refusedWhenStale.add(stale.type())));
        return found.or(() -> lastTaken(kind, request -> true));
    }

    /** Returns the index at which the open appends end, if they agree. */
    Optional<Long> commonEnd() {
        List<Long> ends = ofKind(MessageType.APPEND::equals).stream()
                .map(Request::end)
                .distinct()
                .toList();
        return ends.size() == 1 ? Optional.of(ends.get(0)) : Optional.empty();
    }

    private Optional<Request> lastTaken(Predicate<MessageType> kind, Predicate<Request> test) {
        return taken.stream()
                .filter(test.and(request -> kind.test(request.type())))
                .reduce((earlier, later) -> later);
    }

    private void take(Request request) {
        open.remove(request);
        perhapsRefused.remove(request);
        taken.add(request);
        if (taken.size() > TAKEN_LIMIT) {
            taken.remove(0);
        }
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
