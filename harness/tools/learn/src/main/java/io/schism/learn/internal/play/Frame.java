package io.schism.learn.internal.play;

import io.schism.checkers.history.Effect;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.learn.internal.play.ClusterSampler.Reading;
import io.schism.learn.internal.play.ClusterSampler.Sample;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster at one moment, as {@code topology.js} draws it. Immutable.
 *
 * @param time nanoseconds since the start of the run
 * @param links both directions between any two nodes
 * @param faults the faults that are active
 */
record Frame(long time, List<NodeState> nodes, List<LinkState> links, List<FaultPeriod> faults) {

    private static final long UNKNOWN = -1;

    /**
     * The state of a node. A number is -1 if it is unknown.
     *
     * @param role the role that the node believes to have, or null if it is unknown
     * @param down the family of the fault that has taken the node out of service, or null
     * @param silent whether the node has stopped responding to status requests, so that its indexes are outdated
     */
    record NodeState(
            String name,
            @Nullable Role role,
            long term,
            long commit,
            @Nullable String down,
            boolean silent) {}

    /**
     * The state of one direction of a link.
     *
     * @param impaired whether a fault degrades the link without cutting it
     * @param bytesPerSecond the traffic that is sent, delivered or not; -1 if it is not measured
     */
    record LinkState(String from, String to, boolean cut, boolean impaired, long bytesPerSecond) {}

    static Frame of(List<String> nodes, List<RoleChange> roles, List<FaultPeriod> faults, long time, Sample sample) {
        List<FaultPeriod> begun = faults.stream()
                .filter(fault -> fault.begun() != null && fault.begun() <= time)
                .toList();
        List<FaultPeriod> active = begun.stream()
                .filter(fault -> fault.healed() == null || fault.healed() > time)
                .toList();
        List<NodeState> states = new ArrayList<>();
        List<LinkState> links = new ArrayList<>();
        for (String node : nodes) {
            Optional<RoleChange> logged = roles.stream()
                    .filter(change -> change.node().equals(node) && change.time() <= time)
                    .reduce((earlier, later) -> later);
            states.add(node(node, logged, sample.readings().get(node), begun, active));
            nodes.stream()
                    .filter(other -> !other.equals(node))
                    .forEach(other -> links.add(link(new Link(node, other), active, sample)));
        }
        return new Frame(time, states, links, active);
    }

    private static NodeState node(
            String name,
            Optional<RoleChange> logged,
            @Nullable Reading reading,
            List<FaultPeriod> begun,
            List<FaultPeriod> active) {
        Role role = logged.map(RoleChange::role).orElse(null);
        long term = logged.map(RoleChange::term).orElse(UNKNOWN);
        long known = logged.map(RoleChange::time).orElse(UNKNOWN);
        if (reading != null && reading.time() > known && reading.status().term() > 0) {
            NodeStatus status = reading.status();
            // A status does not tell a candidate from a follower, but the log does.
            boolean campaigning = role == Role.CANDIDATE && status.leader().isEmpty();
            role = status.isLeader() ? Role.LEADER : campaigning ? Role.CANDIDATE : Role.FOLLOWER;
            term = status.term();
            known = reading.time();
        }
        long roleTime = known;
        Optional<String> down = active.stream()
                .filter(fault -> fault.down().contains(name))
                .min(Comparator.comparing(fault -> fault.has(Effect.SUSPENDS)))
                .map(FaultPeriod::family);
        boolean died = begun.stream()
                .anyMatch(fault -> fault.down().contains(name)
                        && !fault.has(Effect.SUSPENDS)
                        && fault.begun() != null
                        && fault.begun() > roleTime);
        return new NodeState(
                name,
                died ? null : role,
                term,
                reading == null ? UNKNOWN : reading.status().commitIndex(),
                down.orElse(null),
                reading != null && !reading.current());
    }

    private static LinkState link(Link link, List<FaultPeriod> active, Sample sample) {
        return new LinkState(
                link.from().name(),
                link.to().name(),
                active.stream().anyMatch(fault -> fault.cut().contains(link.ends())),
                active.stream()
                        .anyMatch(fault -> fault.cut().isEmpty()
                                && fault.effect().measures().get("links") instanceof List<?> measured
                                && measured.contains(link.toString())),
                sample.bytesPerSecond().getOrDefault(link, UNKNOWN));
    }

    /** Returns the node that believes to lead the highest term, if any. */
    Optional<String> leader() {
        return nodes.stream()
                .filter(node -> node.role() == Role.LEADER)
                .max(Comparator.comparingLong(NodeState::term))
                .map(NodeState::name);
    }
}
