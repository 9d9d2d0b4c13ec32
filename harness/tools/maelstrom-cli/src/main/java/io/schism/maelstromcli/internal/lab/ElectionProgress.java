package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE_RESPONSE;
import static io.schism.maelstromcli.internal.lab.LabMessages.between;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.isRequest;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstromcli.internal.lab.ProgressRule.Stall;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Counts the terms that end although a majority is connected. A term counts only if the machine was fast compared
 * with it, and its candidate deserved to win. Not thread-safe.
 */
final class ElectionProgress implements Consumer<RaftEvent> {
    private static final int MAX_LOST_TERMS = 10;

    /** Split votes also happen by chance. */
    private static final double SPLIT_VOTE_WEIGHT = 0.5;

    /** How many times as long as the longest delay in it a term must last. */
    private static final int MARGIN = 5;

    private static final Comparator<RaftMessage> BY_LOG =
            Comparator.comparingLong(RaftMessage::logTerm).thenComparingLong(RaftMessage::index);

    private final int majority;

    /** For each node, a message that refers to the most up-to-date entry that it may have. */
    private final Map<String, RaftMessage> logs = new HashMap<>();

    /** When the oldest request since the last response arrived, by sender and receiver. */
    private final Map<List<String>, Long> asked = new HashMap<>();

    /** The messages within the group since the first vote request of the current term. */
    private final List<Sent> term = new ArrayList<>();

    private Collection<String> group = List.of();
    private long longestDelay;
    private double lost;
    private int elections;
    private boolean silentVoter;
    private Optional<Stall> latest = Optional.empty();

    ElectionProgress(int majority) {
        this.majority = majority;
    }

    /** Starts counting anew, for nodes that are connected from now on. */
    void watch(Collection<String> connected) {
        group = connected;
        asked.clear();
        term.clear();
        lost = 0;
        elections = 0;
        latest = Optional.empty();
    }

    /**
     * Records a node's response latency, or how late the lab's poll woke up. A term with a long delay does not count
     * as a failed election, because a slow machine may have ended it.
     */
    void delayed(long nanos) {
        longestDelay = Math.max(longestDelay, nanos);
    }

    @Override
    public void accept(RaftEvent event) {
        if (event instanceof Delivered delivered && isRequest(delivered.message())) {
            RaftMessage request = delivered.message();
            asked.putIfAbsent(List.of(request.from(), request.to()), event.time());
            request.entries()
                    .forEach(entry -> mayHave(
                            request.to(), request.at(entry.term() > 0 ? entry.term() : request.term(), entry.index())));
        } else if (event instanceof Sent sent) {
            RaftMessage message = sent.message();
            if (campaigns(message)) {
                logs.put(message.from(), message);
            } else if (leads(message)) {
                // A leader may have appended entries that it has not sent.
                mayHave(message.from(), message.at(message.term(), Long.MAX_VALUE));
            } else {
                Optional.ofNullable(asked.remove(List.of(message.to(), message.from())))
                        .ifPresent(since -> delayed(sent.time() - since));
            }
            if (group.contains(message.from()) && group.contains(message.to())) {
                add(sent);
            }
        }
    }

    private void mayHave(String node, RaftMessage end) {
        logs.merge(node, end, BinaryOperator.maxBy(BY_LOG));
    }

    private void add(Sent sent) {
        boolean begins = sent.message().type() == VOTE
                && (term.isEmpty()
                        || sent.message().term() > term.get(0).message().term());
        if (begins) {
            if (!term.isEmpty()) {
                end(sent);
            }
            term.clear();
            longestDelay = 0;
        }
        if (begins || !term.isEmpty()) {
            term.add(sent);
        }
    }

    private void end(Sent next) {
        elections++;
        silentVoter = senders(m -> true).size() < majority;
        Sent request = term.get(0);
        Optional<Sent> led = last(m -> leads(m) && m.term() == request.message().term());
        if (longestDelay * MARGIN > next.time() - request.time()) {
            lost = Math.min(lost, MAX_LOST_TERMS) / 2;
        } else if (led.isPresent()) {
            count(1, deposed(led.get(), next));
        } else {
            endWithoutLeader(request);
        }
    }

    private Stall deposed(Sent led, Sent next) {
        String leader = led.message().from();
        String rival = next.message().from();
        Sent heard = last(m -> leads(m) && between(m, leader, rival)).orElse(led);
        return new Stall(
                ProgressRule.LEADER_STABLE,
                "no leader lasted in %s elections: %s campaigned %s after %s had sent an append as the leader of term %s"
                        .formatted(
                                elections,
                                rival,
                                Formats.duration(next.time() - heard.time()),
                                leader,
                                led.message().term()),
                List.of(heard, next));
    }

    private void endWithoutLeader(Sent request) {
        RaftMessage campaign = request.message();
        String candidate = campaign.from();
        Predicate<RaftMessage> response = m -> m.type() == VOTE_RESPONSE && m.to().equals(candidate);
        List<String> voters = senders(response.and(m -> !m.rejected() && m.term() == campaign.term()));
        List<String> refusers = senders(response.and(RaftMessage::rejected));
        List<String> candidates = senders(m -> m.type() == VOTE && m.term() == campaign.term());
        double weight = 1;
        String what;
        if (voters.size() + 1 >= majority) {
            what = String.join(" and ", voters) + " voted for " + candidate + ", but it sent no append";
        } else if (group.stream().anyMatch(node -> BY_LOG.compare(logs.getOrDefault(node, campaign), campaign) > 0)) {
            return;
        } else if (candidates.size() > 1) {
            weight = SPLIT_VOTE_WEIGHT;
            what = String.join(" and ", candidates) + " campaigned at the same time";
        } else if (refusers.isEmpty()) {
            what = "too few nodes responded to the vote requests of " + candidate;
        } else {
            what = String.join(" and ", refusers) + " refused " + candidate + ", although its log was up to date";
        }
        List<RaftEvent> events = new ArrayList<>(List.of(request));
        last(response).ifPresent(events::add);
        count(
                weight,
                new Stall(
                        ProgressRule.LEADER_ELECTED,
                        "no leader after %s: in term %s, %s"
                                .formatted(Formats.count(elections, "election"), campaign.term(), what),
                        events));
    }

    private void count(double weight, Stall stall) {
        lost += weight;
        latest = Optional.of(stall);
    }

    private Optional<Sent> last(Predicate<RaftMessage> test) {
        return term.stream().filter(sent -> test.test(sent.message())).reduce((earlier, later) -> later);
    }

    private List<String> senders(Predicate<RaftMessage> test) {
        return term.stream()
                .map(Sent::message)
                .filter(test)
                .map(RaftMessage::from)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns why the last term that counts has ended. */
    Optional<Stall> stall() {
        return latest;
    }

    /** Returns whether half as many terms have ended as {@link #exhausted} needs. */
    boolean suspicious() {
        return 2 * lost >= MAX_LOST_TERMS;
    }

    /** Returns whether more terms have ended than chance explains. */
    boolean exhausted() {
        return lost >= MAX_LOST_TERMS;
    }

    /** Returns whether no majority has sent anything in the last term, as when a process is not scheduled. */
    boolean hasSilentVoter() {
        return silentVoter;
    }
}
