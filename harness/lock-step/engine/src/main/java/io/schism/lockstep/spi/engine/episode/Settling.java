package io.schism.lockstep.spi.engine.episode;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.store.StoreRequest;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.checks.AdminEffects;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.cluster.StoreClients;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The step {@code settle}, which checks progress without the write, restart or change of leader that could repair a
 * stall. Under a stable leader, and in this order:
 *
 * <ol>
 *   <li>every member gets the leader's data and members;
 *   <li>every accepted request gets a response;
 *   <li>a follower serves a linearizable read, or else the leader does.
 * </ol>
 *
 * <p>After a restart, these reads show what was recovered. A cluster without a stable leader is counted, and left to
 * {@link FinalHeal}. Not thread-safe.
 */
final class Settling {
    /**
     * A stall counts only if its leader has been in office for this many rounds, which outlasts the servers' retries.
     */
    private static final int STABLE_ROUNDS = 100;

    /** A leader without a quorum steps down sooner, so an election after this many rounds of a stall may be luck. */
    private static final int LONG_STALL_ROUNDS = 25;

    private static final int MAX_LEADERLESS_ATTEMPTS = 20;

    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final EpisodeLog log;
    private final List<Invocation> reads = new ArrayList<>();
    private final Map<Node, Invocation> localReads = new HashMap<>();

    /** The requests that must get a response. Later ones may not have had the time. */
    private final List<Invocation> awaited;

    private final List<StoreClients.Attempt> awaitedOfStore;
    private long term = -1;

    /** The round since which neither the leader nor {@link #awaited} has changed. */
    private int stableSince;

    /** The {@code serve} or {@code administer} step that this is a part of. */
    private Optional<ScheduleStep> demand = Optional.empty();

    /** The requests of that step under the current leader. */
    private Optional<OwedRequests> service = Optional.empty();

    /** The requests of an {@code administer} step, which stay here after a change of leader. */
    private Optional<AdminService> administration = Optional.empty();

    Settling(StepRunner steps) {
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
        log = state.log();
        awaited = new ArrayList<>(state.clients().invocations());
        awaitedOfStore = state.store().map(StoreClients::unanswered).orElse(List.of());
    }

    /** Settles, and then requires the requests of a {@code serve} or {@code administer} step to succeed. */
    void runFor(ScheduleStep step) throws IOException {
        demand = Optional.of(step);
        run();
    }

    /**
     * Settles without a linearizable read, and returns the {@link HealthyVoters}. If there are too few for the
     * caller's check, it returns none and counts that check as waived.
     */
    List<SteppedNode> awaitHealthyVoters(int minimum) throws IOException {
        if (!settleWithoutReads()) {
            return List.of();
        }
        Optional<SteppedNode> leader = leader();
        List<SteppedNode> voters = leader.isEmpty() ? List.of() : HealthyVoters.listedBy(cluster, leader.get());
        if (voters.size() < minimum) {
            log.tolerate(Tolerance.WAIVED);
            return List.of();
        }
        return voters;
    }

    /** Returns whether the cluster has settled. */
    private boolean settleWithoutReads() throws IOException {
        long unsettled = log.count(Tolerance.UNSETTLED);
        run(/* checksReads= */ false);
        return !steps.ended() && log.count(Tolerance.UNSETTLED) == unsettled;
    }

    private OwedRequests requestsOf(ScheduleStep step, SteppedNode leader) throws IOException {
        if (step.kind() == StepKind.SERVE) {
            return new MemberService(steps, step, leader);
        }
        AdminService requests = new AdminService(steps, step, leader);
        administration = Optional.of(requests);
        return requests;
    }

    void run() throws IOException {
        run(/* checksReads= */ true);
    }

    private void run(boolean checksReads) throws IOException {
        AdminEffects effects = new AdminEffects(state);
        FairRounds rounds = new FairRounds(steps);
        List<SuspectedStall> stalls = List.of();
        int leaderless = 0;
        int stalledRounds = 0;
        Optional<SteppedNode> silentLeader = Optional.empty();
        while (leaderless < MAX_LEADERLESS_ATTEMPTS && rounds.next()) {
            if (!rounds.attempts()) {
                continue;
            }
            rounds.join();
            rounds.elect();
            Optional<SteppedNode> leader = leader();
            if (leader.isEmpty()) {
                if (!rounds.mayHaveLeader()) {
                    leaderless++;
                    stalls = List.of();
                }
                continue;
            }
            if (silentLeader.equals(leader)) {
                // Its first message shows its term, which is no change of leader.
                term = leader.get().state().term();
            }
            silentLeader = leader.filter(node -> !node.leads());
            if (leader.get().state().term() != term) {
                // Passing now does not show that the stall would have ended, so it must not clear a reference.
                if (stalledRounds >= LONG_STALL_ROUNDS) {
                    log.tolerate(Tolerance.WAIVED);
                }
                term = leader.get().state().term();
                stableSince = rounds.count();
                reads.clear();
                if (service.isPresent()) {
                    // A new leader owes nothing of an administration that has begun.
                    demand = demand.filter(step -> step.kind() == StepKind.SERVE);
                }
                service = Optional.empty();
            }
            stalls = stallsUnder(leader.get(), rounds, checksReads);
            if (stalls.isEmpty() && demand.isPresent()) {
                OwedRequests requests = service.isPresent() ? service.get() : requestsOf(demand.get(), leader.get());
                service = Optional.of(requests);
                stalls = requests.attempt(rounds.count());
                stableSince = Math.max(stableSince, requests.owedSince());
            }
            if (stalls.isEmpty()) {
                if (administration.isPresent() && !administration.get().completed() && !steps.ended()) {
                    log.tolerate(Tolerance.WAIVED);
                }
                if (leader.get().running()) {
                    long now = log.now();
                    cluster.clients().recordConfiguration(leader.get().name());
                    effects.check(leader.get().name(), cluster.clients().members(leader.get()), now);
                }
                return;
            }
            stalledRounds = rounds.count() - stableSince;
        }
        if (steps.ended()) {
            return;
        }
        if (stalls.isEmpty()
                || rounds.count() - stableSince < requiredStability(rounds)
                || HealthyVoters.lastVoterLacksQuorum(cluster)) {
            log.tolerate(Tolerance.UNSETTLED);
        } else {
            for (SuspectedStall stall : stalls) {
                StallKind kind = stall.kind() == StallKind.LAGGING_MEMBER
                        ? rounds.lagOf(stall.node(), stall.kind())
                        : stall.kind();
                rounds.reportStall(kind, List.of(stall.node()), stall.clause());
            }
        }
    }

    /** The nodes of a message loop retry without a delay, so half of its rounds show that their retries do not help. */
    private int requiredStability(FairRounds rounds) {
        return rounds.loops() ? (rounds.count() + 1) / 2 : STABLE_ROUNDS;
    }

    /** The only node of a cluster sends no message that would show its role. */
    private Optional<SteppedNode> leader() throws IOException {
        Optional<SteppedNode> leader = state.running().stream()
                .filter(node -> node.leads() || state.membership().isAlone(node))
                .max(Comparator.comparingLong(node -> node.state().term()));
        return leader.isPresent() ? leader : HealthyVoters.onlyMember(cluster);
    }

    /** Returns what is missing for the first condition that does not hold yet. */
    private List<SuspectedStall> stallsUnder(SteppedNode leader, FairRounds rounds, boolean checksReads)
            throws IOException {
        Set<Node> members = cluster.clients().members(leader);
        List<SteppedNode> replicas = state.running().stream()
                .filter(node -> !node.equals(leader) && members.contains(node.name()))
                .toList();
        // A node that is being removed may drop requests, but must catch up for as long as its leader lists it.
        List<SteppedNode> followers =
                replicas.stream().filter(node -> !node.removalRequested()).toList();
        List<SuspectedStall> stalls = lagging(leader, replicas, members);
        if (stalls.isEmpty()) {
            stalls = unanswered(leader, followers);
        }
        // The queries of an application are steps of their own.
        if (!stalls.isEmpty() || !checksReads || state.application().isPresent()) {
            return stalls;
        }
        if (reads.isEmpty() && !followers.isEmpty()) {
            stableSince = rounds.count();
            read(followers.get(Math.floorMod(term, followers.size())), false).ifPresent(reads::add);
            awaited.addAll(reads);
        }
        if (!servesRead(leader)) {
            return List.of(new SuspectedStall(
                    StallKind.NO_READ, leader.name(), "the leader " + leader.name() + " served no read"));
        }
        // A new leader may have applied its log only since the first comparison.
        stalls = lagging(leader, replicas, members);
        return stalls.isEmpty() ? unanswered(leader, followers) : stalls;
    }

    private List<SuspectedStall> lagging(SteppedNode leader, List<SteppedNode> followers, Set<Node> members)
            throws IOException {
        List<SuspectedStall> stalls = new ArrayList<>();
        int expected = writesAt(leader);
        for (SteppedNode follower : followers) {
            int writes = writesAt(follower);
            String missing = writes < expected
                    ? Formats.count(expected, state.store().isPresent() ? "revision" : "write")
                    : "members " + members;
            if (writes < expected
                    || (follower.running()
                            && !cluster.clients().members(follower).equals(members))) {
                stalls.add(new SuspectedStall(
                        StallKind.LAGGING_MEMBER,
                        follower.name(),
                        follower.name() + " did not catch up with the " + missing + " of its leader " + leader.name()));
            }
        }
        return stalls;
    }

    /** Returns how many writes or revisions a node has applied, or 0 if it does not say. */
    private int writesAt(SteppedNode node) throws IOException {
        if (state.application().isPresent()) {
            return state.application().get().commandsAt(node.name());
        }
        Invocation previous = localReads.get(node.name());
        Optional<Invocation> latest = read(node, true);
        latest.ifPresent(call -> localReads.put(node.name(), call));
        if (state.store().isPresent()) {
            return Math.toIntExact(state.store().get().revisionAt(node.name()));
        }
        return Math.max(
                previous == null ? 0 : previous.elements().size(),
                latest.map(call -> call.elements().size()).orElse(0));
    }

    private boolean servesRead(SteppedNode leader) throws IOException {
        if (reads.stream().noneMatch(Invocation::succeeded)) {
            read(leader, false).ifPresent(reads::add);
        }
        return reads.stream().anyMatch(Invocation::succeeded);
    }

    /** Sends a read and delivers all messages. Returns empty if the node has exited, which any delivery can cause. */
    private Optional<Invocation> read(SteppedNode node, boolean local) throws IOException {
        if (!node.running()) {
            return Optional.empty();
        }
        return Optional.of(steps.call(local ? StepKind.READ_LOCAL : StepKind.READ, node));
    }

    /** Any system owes a response to a write that its current leader accepted. Other requests may have been dropped. */
    private List<SuspectedStall> unanswered(SteppedNode leader, List<SteppedNode> followers) {
        boolean respondsToAll = state.guarantees().contains(LockStep.Guarantee.ANSWERS_EVERY_REQUEST);
        Set<Node> members = new HashSet<>(Set.of(leader.name()));
        followers.forEach(follower -> members.add(follower.name()));
        List<SuspectedStall> stalls = new ArrayList<>();
        for (Invocation call : awaited) {
            boolean owed = respondsToAll
                    ? members.contains(call.node())
                    : call.node().equals(leader.name())
                            && call.ledTerm() == term
                            && call.request() instanceof Request.Append;
            if (owed && call.response().isEmpty()) {
                stalls.add(new SuspectedStall(
                        kindOf(call.request()), call.node(), call.node() + " did not respond to " + call.describe()));
            }
        }
        for (StoreClients.Attempt attempt :
                state.store().map(StoreClients::unanswered).orElse(List.of())) {
            Node at = attempt.node();
            if (respondsToAll && awaitedOfStore.contains(attempt) && members.contains(at)) {
                StoreRequest request = attempt.call().request();
                stalls.add(new SuspectedStall(
                        request.readOnly() ? StallKind.UNANSWERED_READ : StallKind.UNANSWERED_WRITE,
                        at,
                        at + " did not respond to " + request));
            }
        }
        return stalls.stream().distinct().toList();
    }

    private static StallKind kindOf(Request request) {
        if (request instanceof Request.Append) {
            return StallKind.UNANSWERED_WRITE;
        }
        return request instanceof Request.Read ? StallKind.UNANSWERED_READ : StallKind.UNANSWERED_ADMINISTRATION;
    }
}
