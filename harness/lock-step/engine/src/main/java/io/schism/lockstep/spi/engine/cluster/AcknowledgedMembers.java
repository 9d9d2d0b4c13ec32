package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStep.Guarantee;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.embedded.ApplicationServers;
import io.schism.lockstep.spi.engine.log.ClientFacts;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** What the responses to an episode's membership changes say about its members. Not thread-safe. */
public final class AcknowledgedMembers {
    private final LockStep.Servers servers;
    private final List<Node> voters;
    private final NodeRoster nodes;
    private final SteppedClients clients;
    private final EpisodeLog log;

    AcknowledgedMembers(
            LockStep.Servers servers, List<Node> voters, NodeRoster nodes, SteppedClients clients, EpisodeLog log) {
        this.servers = servers;
        this.voters = voters;
        this.nodes = nodes;
        this.clients = clients;
        this.log = log;
    }

    /** Returns the initial, added and promoted voters, unless their removal was requested. */
    public List<SteppedNode> stayingVoters() {
        return nodes.all().stream()
                .filter(node -> !node.removalRequested())
                .filter(this::becameVoter)
                .toList();
    }

    /**
     * Returns whether the requests so far may have given a voter a priority. A second {@code prefer} undoes the first.
     */
    public boolean mayHavePriorities() {
        Optional<Node> preferred = Optional.empty();
        for (Invocation call : clients.invocations()) {
            if (call.request() instanceof Request.Prefer prefer) {
                // A parked thread can reorder two requests.
                if (!call.succeeded() || !log.parks().isEmpty()) {
                    return true;
                }
                preferred = preferred.equals(Optional.of(prefer.member()))
                        ? Optional.empty()
                        : Optional.of(prefer.member());
            }
        }
        return preferred.isPresent();
    }

    /** Returns whether {@code heal campaign} may check more than {@code heal}. */
    public boolean mayOweCampaigns() {
        return nodes.all().size() > voters.size() || libraryGuarantees(Guarantee.FOLLOWERS_CAMPAIGN);
    }

    /** Returns whether a search may take the step {@code administer}, which tests a library and not its application. */
    public boolean owesAdministration() {
        return libraryGuarantees(Guarantee.COMPLETES_ADMINISTRATION);
    }

    private boolean libraryGuarantees(Guarantee guarantee) {
        return !(servers instanceof ApplicationServers) && servers.guarantees().contains(guarantee);
    }

    /** Notes the fact about a read that has just been invoked at a node, if it is a removed leader of two voters. */
    void noteRead(SteppedNode node) {
        if (node.removalRequested() && node.leads() && stayingVoters().size() == 1) {
            log.facts().noteRead(new ClientFacts.RemovedLeader(true), node.name(), log.time());
        }
    }

    /** Returns whether all other nodes have been removed, so that no message shows the role of this one. */
    public boolean isAlone(SteppedNode node) {
        return nodes.all().stream()
                .allMatch(other -> other.equals(node)
                        || succeeded(call -> call.removedMember().equals(Optional.of(other.name()))));
    }

    /** Returns whether a node is an initial voter, or was acknowledged as one. */
    public boolean becameVoter(SteppedNode node) {
        return voters.contains(node.name()) || succeeded(call -> makesVoter(call, node.name()));
    }

    private boolean succeeded(Predicate<Invocation> request) {
        return clients.invocations().stream().filter(Invocation::succeeded).anyMatch(request);
    }

    private static boolean makesVoter(Invocation call, Node node) {
        return call.request().equals(new Request.Add(node, false))
                || call.request().equals(new Request.Promote(node))
                || (call.request() instanceof Request.Replace replace
                        && replace.replacement().equals(node));
    }
}
