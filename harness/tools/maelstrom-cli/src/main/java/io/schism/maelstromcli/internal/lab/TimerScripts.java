package io.schism.maelstromcli.internal.lab;

import static io.schism.checkers.raft.RaftMessage.MessageType.PRE_VOTE;
import static io.schism.checkers.raft.RaftMessage.MessageType.VOTE;
import static io.schism.maelstromcli.internal.lab.LabCluster.NotSetUpException.require;
import static io.schism.maelstromcli.internal.lab.LabMessages.between;
import static io.schism.maelstromcli.internal.lab.LabMessages.campaigns;
import static io.schism.maelstromcli.internal.lab.LabMessages.involves;
import static io.schism.maelstromcli.internal.lab.LabMessages.isPreVote;
import static io.schism.maelstromcli.internal.lab.LabMessages.leads;
import static io.schism.maelstromcli.internal.lab.LabMessages.mayAnswer;
import static io.schism.maelstromcli.internal.lab.LabNetwork.Fate.deliverIf;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.Delivered;
import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.maelstromcli.internal.lab.ElectionTimeouts.Timeout;
import io.schism.maelstromcli.internal.lab.LabNetwork.Fate;
import io.schism.maelstromcli.internal.lab.LabTrace.Leader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The scripts about the election timer. To learn whether a request restarts it, a trial measures the nodes' timeouts, isolates one node, and
 * delivers requests to it at half the shortest timeout, for longer than the longest. The node stays quiet exactly if
 * the requests restart its timer. One trial is enough to pass, but only several in a row fail.
 */
final class TimerScripts {
    private static final int TRIALS = 3;
    private static final int SAMPLES = 8;

    /** The requests that a node must handle in a trial. Its timer may have been about to fire at the first. */
    private static final int MIN_HANDLED = 2;

    /** Timeouts that seem to differ by more than this factor were distorted by a busy machine. */
    private static final int MAX_SPREAD = 12;

    private final LabCluster cluster;
    private final LabClient client;
    private final LabElections elections;

    /** The shortest and the longest of the measured timeouts, in nanoseconds. */
    private record Range(long shortest, long longest) {
        Duration pace() {
            return Duration.ofNanos(shortest / 2);
        }

        /** Returns how many requests last one and a half times the longest timeout. */
        int requests() {
            return (int) (3 * longest / shortest) + 2;
        }

        /** Returns after how many nanoseconds a trial that waits for other nodes gives way to a new attempt. */
        long patience() {
            return 2L * requests() * longest;
        }

        /** Returns whether a timer cannot have run for its whole timeout in this time. */
        boolean excludes(long nanos) {
            return nanos < shortest * 3 / 4;
        }

        String describe() {
            return "its timeouts took " + Formats.duration(shortest) + " to " + Formats.duration(longest);
        }
    }

    /**
     * What a node did.
     *
     * @param request the last request that it handled. If that restarted its timer, it did so after the delivery.
     * @param responses those before its campaign
     */
    private record Reaction(Delivered request, List<Sent> responses, Optional<Sent> campaign) {
        /** Returns an upper bound of the time from the request to the campaign, however busy the machine is. */
        long waited() {
            return campaign.orElseThrow().time() - request.time();
        }

        List<RaftEvent> events() {
            Stream<Sent> lastResponse = responses.stream().skip(Math.max(0, responses.size() - 1));
            return Stream.<RaftEvent>concat(Stream.of(request), Stream.concat(lastResponse, campaign.stream()))
                    .toList();
        }
    }

    TimerScripts(LabCluster cluster) {
        this.cluster = cluster;
        this.client = new LabClient(cluster);
        this.elections = new LabElections(cluster);
    }

    void randomTimeout() {
        long ready = cluster.nanos();
        TimeoutSample sample;
        do {
            long start = cluster.nanos();
            cluster.await(
                    "election timeouts that differ by more than this machine's delays; widen their range, or use --jobs 1",
                    () -> !cluster.timeoutsSince(start).isEmpty());
            sample = new TimeoutSample(cluster.timeoutsSince(0), ready);
            sample.violation().ifPresent(cluster::fail);
        } while (!sample.isRandom(cluster.schedulingDelay()));
        elections.settle();
    }

    void grantedVote() {
        // A node need not grant the same vote twice, so the voter waits while three candidates go through many terms.
        check(range -> {
            Leader old = elections.settle();
            String voter = cluster.except(old.name()).get(0);
            RaftMessage heartbeat = nextAppend(old.name(), voter);
            cluster.filter(
                    "isolate %s and %s, and drop vote requests".formatted(old.name(), voter),
                    m -> deliverIf(isPreVote(m) && !involves(m, old.name()) && !involves(m, voter)));
            int start = cluster.mark();
            // The voter uses up one term, because it may ignore candidates until it has timed out.
            Predicate<RaftMessage> request = m -> m.type() == VOTE && m.to().equals(voter) && m.term() > old.term() + 1;
            follow(heartbeat, range, () -> rounds(start, request).size() >= range.requests());
            awaitTimeout(voter, range);
            return expectRestart(range, rounds(start, request), "granted a vote");
        });
    }

    void refusedVote() {
        check(range -> expectTimeout(
                range,
                Collections.nCopies(range.requests(), elections.splitVote()),
                "vote requests for a term in which it had voted"));
    }

    void staleAppend() {
        check(range -> {
            Leader old = elections.settle();
            String node = cluster.except(old.name()).get(0);
            RaftMessage append = nextAppend(old.name(), node);
            elections.request(node, old.name(), old.term() + 1, elections.holdVotes());
            awaitTimeout(node, range);
            return expectTimeout(range, Collections.nCopies(range.requests(), append), "appends of an earlier term");
        });
    }

    void rejectedAppend() {
        // The node misses an entry, which the first append of the next leader then follows.
        check(range -> {
            Leader old = client.settle(cluster.newKey());
            String node = cluster.except(old.name()).get(0);
            RaftMessage heartbeat = nextAppend(old.name(), node);
            cluster.partition(List.of(node));
            client.submit(old.name(), 1);
            follow(
                    heartbeat,
                    range,
                    () -> cluster.query(trace -> trace.leader().end() > old.end()
                            && cluster.except(node).stream().allMatch(trace::caughtUp)));
            cluster.filter(
                    "isolate %s and %s".formatted(old.name(), node),
                    m -> deliverIf(!involves(m, old.name()) && !involves(m, node)));
            int start = cluster.mark();
            Predicate<RaftMessage> append = m -> leads(m) && m.to().equals(node) && m.term() > old.term();
            follow(heartbeat, range, () -> !rounds(start, append).isEmpty());
            return expectRestart(
                    range,
                    Collections.nCopies(range.requests(), rounds(start, append).get(0)),
                    "responded to an append of the current leader");
        });
    }

    void staleCandidate() {
        check(range -> {
            String behind =
                    cluster.except(client.settle(cluster.newKey()).name()).get(0);
            cluster.partition(List.of(behind));
            Leader leader = client.write(cluster.newKey(), 0);
            require(!leader.name().equals(behind), behind + " became the leader too early");
            String voter = cluster.except(behind, leader.name()).get(0);
            int start = cluster.mark();
            Predicate<RaftMessage> request = m -> campaigns(m) && between(m, behind, voter);
            for (int count = 0; count < range.requests(); count++) {
                int before = count;
                cluster.await(
                        behind + " to campaign", () -> rounds(start, request).size() > before);
            }
            require(cluster.leader().term() == leader.term(), leader.name() + " was deposed too early");
            nextAppend(leader.name(), voter);
            return expectTimeout(range, rounds(start, request), "vote requests of a candidate whose log was behind");
        });
    }

    private void check(Function<Range, Optional<LabViolation>> trial) {
        for (int number = 1; ; number++) {
            Optional<LabViolation> violation = trial.apply(measure());
            if (violation.isEmpty()) {
                return;
            } else if (number == TRIALS) {
                cluster.fail(violation.get());
            }
            cluster.renewLimit();
        }
    }

    /** Measures the timeouts of followers, and then those of candidates. */
    private Range measure() {
        elections.settle();
        long start = cluster.nanos();
        elections.holdVotes();
        for (int count = 0; count < SAMPLES; count++) {
            int before = count;
            cluster.await("a node to campaign", () -> lengthsSince(start).getCount() > before);
        }
        LongSummaryStatistics lengths = lengthsSince(start);
        Range range = new Range(lengths.getMin(), lengths.getMax());
        require(range.longest() < MAX_SPREAD * range.shortest(), "the node is erratic: " + range.describe());
        return range;
    }

    private LongSummaryStatistics lengthsSince(long time) {
        return cluster.timeoutsSince(time).stream()
                .filter(timeout -> timeout.start().isPresent())
                .mapToLong(Timeout::nanos)
                .summaryStatistics();
    }

    private Optional<LabViolation> expectRestart(Range range, List<RaftMessage> requests, String action) {
        String node = requests.get(0).to();
        Reaction reaction = feed(range, requests);
        List<Sent> responses = reaction.responses();
        require(
                !responses.isEmpty()
                        && responses.stream()
                                .map(Sent::message)
                                .allMatch(m -> leads(requests.get(0))
                                        ? m.term() <= requests.get(0).term()
                                        : !m.rejected()),
                node + " ignored or refused a request that should restart its timer");
        return reaction.campaign()
                .map(campaign -> TimerRule.TIMER_RESTARTS.violation(
                        "%s campaigned %s after it had %s, although %s"
                                .formatted(node, Formats.duration(reaction.waited()), action, range.describe()),
                        reaction.events()));
    }

    private Optional<LabViolation> expectTimeout(Range range, List<RaftMessage> requests, String what) {
        String node = requests.get(0).to();
        long start = cluster.nanos();
        Reaction reaction = feed(range, requests);
        require(
                reaction.responses().stream().allMatch(sent -> sent.message().rejected()),
                node + " accepted one of the " + what);
        if (reaction.campaign().isPresent()) {
            return Optional.empty();
        }
        String quiet = Formats.duration(reaction.request().time() - start);
        return Optional.of(TimerRule.TIMER_KEEPS_RUNNING.violation(
                "%s did not campaign in %s of %s, although %s".formatted(node, quiet, what, range.describe()),
                reaction.events()));
    }

    /**
     * Delivers only these requests, which have one receiver, until that campaigns.
     *
     * @throws LabCluster.NotSetUpException if a delay may have caused the campaign, or hidden it
     */
    private Reaction feed(Range range, List<RaftMessage> requests) {
        String node = requests.get(0).to();
        cluster.filter("deliver only a series of requests to " + node, m -> Fate.DROP);
        long start = cluster.nanos();
        int mark = cluster.mark();
        for (int next = 0; next < requests.size() && timeout(node, start).isEmpty(); next++) {
            cluster.redeliver(requests.get(next));
            cluster.pause(range.pace());
        }
        Optional<Sent> campaign = timeout(node, start);
        long end = campaign.map(Sent::time).orElse(Long.MAX_VALUE);
        List<Delivered> delivered = cluster.query(trace -> trace.deliveredTo(node, start, end));
        List<Sent> all = cluster.sentSince(mark).stream()
                .filter(sent -> requests.stream().anyMatch(request -> mayAnswer(sent.message(), request)))
                .toList();
        List<Sent> responses = all.stream().filter(sent -> sent.time() <= end).toList();
        // Some nodes refuse silently. For the others, only a response shows that a request was handled.
        int handled = all.isEmpty() ? delivered.size() : handled(delivered, responses);
        String busy = "the machine was too busy to time the requests to " + node;
        require(handled >= MIN_HANDLED && handled <= delivered.size(), busy);
        Reaction reaction = new Reaction(delivered.get(handled - 1), responses, campaign);
        require(
                campaign.isPresent()
                        ? range.excludes(reaction.waited())
                        : reaction.request().time() - start > range.longest(),
                busy);
        return reaction;
    }

    /** A node may ignore the first requests, while it trusts its leader. The term that it adopts then shows which. */
    private static int handled(List<Delivered> delivered, List<Sent> responses) {
        List<Long> terms =
                delivered.stream().map(request -> request.message().term()).toList();
        return responses.stream()
                .mapToInt(response -> terms.indexOf(response.message().term()) + 1)
                .reduce(responses.size(), Math::max);
    }

    /** Keeps an isolated node in its term, with copies of an append, until a condition holds. */
    private void follow(RaftMessage append, Range range, BooleanSupplier until) {
        long start = cluster.nanos();
        while (!until.getAsBoolean()) {
            require(timeout(append.to(), start).isEmpty(), append.to() + " timed out although it got heartbeats");
            require(cluster.nanos() - start < range.patience(), "the other nodes made no progress");
            cluster.redeliver(append);
            cluster.pause(range.pace().dividedBy(2), until);
        }
    }

    /** Isolates all nodes, and waits until one has begun a new timeout and sent all requests of its campaign. */
    private void awaitTimeout(String node, Range range) {
        cluster.filter("isolate all nodes", m -> Fate.DROP);
        long start = cluster.nanos();
        cluster.await(node + " to campaign", () -> timeout(node, start).isPresent());
        cluster.pause(range.pace().dividedBy(2));
    }

    private Optional<Sent> timeout(String node, long since) {
        return cluster.timeoutsSince(since).stream()
                .filter(timeout -> timeout.node().equals(node))
                .map(Timeout::campaign)
                .findFirst();
    }

    private RaftMessage nextAppend(String leader, String follower) {
        return cluster.awaitSent(
                        leader + " to send an append", cluster.mark(), m -> leads(m) && between(m, leader, follower))
                .message();
    }

    /** Returns the requests since a mark that pass a test, in rising terms. Pre-votes need no new term. */
    private List<RaftMessage> rounds(int mark, Predicate<RaftMessage> test) {
        List<RaftMessage> rounds = new ArrayList<>();
        for (Sent sent : cluster.sentSince(mark)) {
            RaftMessage request = sent.message();
            if (test.test(request)
                    && (rounds.isEmpty()
                            || request.type() == PRE_VOTE
                            || request.term() > rounds.getLast().term())) {
                rounds.add(request);
            }
        }
        return rounds;
    }
}
