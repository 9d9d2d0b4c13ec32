package io.schism.checkers.spi.raft;

import static io.schism.checkers.spi.raft.RuleTally.cite;

import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules about the read indexes that followers request. A read at the leader causes no message, and is checked only
 * if the trace has one from the leader to itself, whose index is unknown.
 */
final class ReadIndexRules {
    private static final int MAX_REQUESTS_PER_MEMBER = 1024;

    private final LeaderLogs logs;
    private final RuleTally tally;
    private final Map<String, Map<Long, Request>> requests = new HashMap<>();

    /** The last request that each member got again after it had been answered. */
    private final Map<String, Traced> retries = new HashMap<>();

    private final RepeatedConfirmations confirmations = new RepeatedConfirmations();

    /** A request, the message with the highest commit index at that time, and the response once it has been sent. */
    private record Request(
            Traced sent,
            @Nullable Traced announcement,
            @Nullable RaftMessage reply) {
        boolean precedes(@Nullable Traced response) {
            return response != null
                    && response.position() > sent.position()
                    && ((Delivered) response.event()).sentTime() >= sent.event().time();
        }
    }

    ReadIndexRules(LeaderLogs logs, RuleTally tally) {
        this.logs = logs;
        this.tally = tally;
    }

    void request(Traced sent) {
        Map<Long, Request> recent = requests.computeIfAbsent(sent.message().from(), member -> new LinkedHashMap<>());
        // A response may belong to any attempt, so only the first counts.
        recent.putIfAbsent(sent.message().request(), new Request(sent, logs.announcement, null));
        if (recent.size() > MAX_REQUESTS_PER_MEMBER) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    void heartbeat(Traced sent) {
        confirmations.add(sent);
    }

    void deliver(Traced delivered) {
        RaftMessage message = delivered.message();
        Request request = requests.getOrDefault(message.from(), Map.of()).get(message.request());
        if (request != null && request.reply() != null) {
            retries.put(message.to(), delivered);
        }
    }

    void respond(Traced sent) {
        RaftMessage response = sent.message();
        Map<Long, Request> recent = requests.getOrDefault(response.to(), Map.of());
        Request request = recent.get(response.request());
        if (request == null || response.rejected()) {
            return;
        }
        recent.put(response.request(), new Request(request.sent(), request.announcement(), response));
        TermState latest = ledTerm(response, term -> true);
        Traced announcement = request.announcement();
        long commit = announcement == null ? 0 : announcement.message().commit();
        boolean own = response.from().equals(response.to());
        if (!own && tally.violated(RaftRule.READ_INDEX_CURRENT, response.index() >= commit)) {
            tally.report(
                    RaftRule.READ_INDEX_CURRENT,
                    describe(response) + ", but entry " + commit + " was committed before the request",
                    cite(announcement)
                            .cite(request.sent())
                            .cite(sent)
                            .fact("retried", followsRetry(response, request))
                            .fact(
                                    "staleLeader",
                                    latest != null
                                            && announcement != null
                                            && announcement.message().term() > latest.number)
                            .fact("firstEntry", latest != null && response.index() == latest.baseIndex + 1));
        }
        if (latest == null || isRelayed(response, request)) {
            return;
        }
        Predicate<TermState> confirmed = term -> logs.confirms(
                term,
                response.index(),
                member -> member.equals(term.leader) || request.precedes(term.heard.get(member)));
        if (tally.violated(RaftRule.READ_INDEX_CONFIRMED, ledTerm(response, confirmed) != null)) {
            // The index of a leader's own read is not in the trace, but is at least its first entry and its commit.
            long index = own ? Math.max(Math.min(latest.commit(), commit), latest.baseIndex + 1) : response.index();
            tally.report(
                    RaftRule.READ_INDEX_CONFIRMED,
                    describe(response) + ", although no quorum had responded since the request",
                    cite(request.sent())
                            .citeAll(latest.heard)
                            .cite(sent)
                            .fact("retried", followsRetry(response, request))
                            .fact("reportedCommitted", reportedCommitted(response, index))
                            .fact("firstEntry", index == latest.baseIndex + 1));
        }
        Predicate<TermState> inOwnTerm = term ->
                own ? logs.committer(term.baseIndex + 1, term.number) == term : response.index() > term.baseIndex;
        if (tally.violated(RaftRule.READ_INDEX_IN_OWN_TERM, ledTerm(response, inOwnTerm) != null)) {
            tally.report(
                    RaftRule.READ_INDEX_IN_OWN_TERM,
                    describe(response) + (own ? " before it committed an entry" : ", which precedes its first entry")
                            + " of term " + latest.number,
                    cite(latest.campaigns.get(latest.leader))
                            .cite(request.sent())
                            .cite(sent));
        }
    }

    /**
     * Returns whether a former leader passes on the index that another member gave it for a later request of its own.
     * That member's response has been checked.
     */
    private boolean isRelayed(RaftMessage response, Request request) {
        return response.term() == 0
                && requests.getOrDefault(response.from(), Map.of()).values().stream()
                        .filter(forwarded ->
                                forwarded.sent().position() > request.sent().position())
                        .map(Request::reply)
                        .anyMatch(reply -> reply != null
                                && !reply.from().equals(response.from())
                                && reply.index() == response.index());
    }

    /** Returns whether the leader took up an earlier request again while this one was pending. */
    private boolean followsRetry(RaftMessage response, Request request) {
        Traced retry = retries.get(response.from());
        long position = request.sent().position();
        return (retry != null && retry.position() > position)
                || confirmations.span(response.from(), response.to(), position);
    }

    /** Returns whether a quorum had reported a commit index of at least {@code index} to the leader. */
    private boolean reportedCommitted(RaftMessage response, long index) {
        Predicate<TermState> reported = term -> logs.confirms(
                term,
                index,
                member -> member.equals(term.leader) || term.reportedCommits.getOrDefault(member, -1L) >= index);
        return index > 0 && ledTerm(response, reported) != null;
    }

    /** Returns the latest matching term in which the sender may have created the response, or null. */
    private @Nullable TermState ledTerm(RaftMessage response, Predicate<TermState> matches) {
        for (TermState term : logs.terms.descendingMap().values()) {
            if ((response.term() == 0 || response.term() == term.number)
                    && term.leader.equals(response.from())
                    && matches.test(term)) {
                return term;
            }
        }
        return null;
    }

    private static String describe(RaftMessage response) {
        return response.from().equals(response.to())
                ? response.from() + " served a read"
                : response.from() + " returned read index " + response.index() + " to " + response.to();
    }
}
