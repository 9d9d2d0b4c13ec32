package io.schism.nightly.internal.replay;

import io.schism.checkers.history.History;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.Restores;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.results.spi.cluster.Roles;
import io.schism.results.spi.format.FaultLine;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunDirectory;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A fault as it hit the cluster of a stored run. Immutable.
 *
 * @param planned its entry in the plan
 * @param chosen the value of {@link PlannedFault#NODES} that selects the same nodes; empty if there is none
 * @param leader the leader at the start of its injection
 */
public record InjectedFault(PlannedFault planned, FaultPeriod period, List<String> chosen, Optional<String> leader) {
    /** Returns why faults were skipped or failed, by fault ID. */
    static Map<Long, String> obstaclesIn(RunDirectory run) {
        Map<Long, String> obstacles = new HashMap<>();
        for (FaultLine line : JsonLines.read(run.faultsFile(), FaultLine.FORMAT)) {
            String text = line.reason().isEmpty() ? line.problem() : line.reason();
            if (!text.isEmpty()) {
                obstacles.putIfAbsent(line.id(), text);
            }
        }
        return obstacles;
    }

    /** Returns the faults of a run that began, in the order in which they did. */
    static List<InjectedFault> in(RunDirectory run, RunInfo info) {
        if (!Files.exists(run.faultsFile())) {
            return List.of();
        }
        List<FaultPeriod> periods = run.readFaults();
        Map<Long, PlannedFault> plan =
                run.readPlan().faults().stream().collect(Collectors.toMap(fault -> (long) fault.id(), fault -> fault));
        Map<Long, List<String>> choices = new HashMap<>();
        JsonLines.read(run.faultsFile(), FaultLine.FORMAT).stream()
                // A member that has joined for a while may not exist at that time in a replay.
                .filter(line -> !line.chosen().isEmpty() && info.nodes().containsAll(line.chosen()))
                .forEach(line -> choices.put(line.id(), line.chosen()));
        Roles roles =
                Roles.of(info.nodes(), run.readRoles(), periods, Restores.in(History.of(List.of())), Long.MAX_VALUE);
        return periods.stream()
                .filter(period -> period.begun() != null && plan.containsKey(period.id()))
                .sorted(Comparator.comparingLong(FaultPeriod::from))
                .map(period -> new InjectedFault(
                        Objects.requireNonNull(plan.get(period.id())),
                        period,
                        // Roles do not matter to a fault that hits every node alike.
                        period.targets().containsAll(info.nodes())
                                        && period.cut().isEmpty()
                                ? List.of()
                                : choices.getOrDefault(period.id(), List.of()),
                        roles.leaderAt(period.from())))
                .toList();
    }

    /** Returns whether it took effect. A crash on an event can cut short the operation that would verify it. */
    boolean tookEffect() {
        return period.verified() || planned.on().isPresent();
    }

    /** Returns whether it is replication lag, of which runs have plenty in the background. */
    public boolean background() {
        return period.family().equals(FaultPeriod.LAG);
    }

    /** Returns whether its nodes are those of its event, which no replay can choose. */
    private boolean followsEvent() {
        return Stream.of(planned.get(PlannedFault.NODES).split(","))
                .map(String::strip)
                .anyMatch(List.of(PlannedFault.Trigger.EVENT_NODE, PlannedFault.Trigger.PEER_NODE)::contains);
    }

    /** Returns {@code leader} if it hit the leader, {@code follower} if it spared it, or empty if there was none. */
    String hits() {
        return leader.map(node -> period.affects(node) ? "leader" : "follower").orElse("");
    }

    /** Returns what a replay must hit: the same as {@link #hits}, unless it cannot choose the nodes. */
    String expectedHits() {
        return chosen.isEmpty() || followsEvent() ? "" : hits();
    }

    /** Returns whether it may have forced an election. */
    public boolean deposesLeader() {
        return leader.filter(node -> period.down().contains(node) || period.cutsLinkOf(node))
                .isPresent();
    }

    /** Returns the entry that hits the nodes that have the same roles, whatever their names. */
    PlannedFault byRole() {
        if (chosen.isEmpty() || followsEvent()) {
            return planned;
        }
        PlannedFault named =
                planned.with(PlannedFault.NODES, String.join(",", chosen)).without(PlannedFault.LEADER);
        return leader.map(node -> named.with(PlannedFault.LEADER, node)).orElse(named);
    }

    /** Returns a copy that leaves the choice of its nodes to its variant and its seed. */
    InjectedFault withoutChoice() {
        PlannedFault unnamed =
                followsEvent() ? planned : planned.without(PlannedFault.NODES).without(PlannedFault.LEADER);
        return new InjectedFault(unnamed, period, List.of(), leader);
    }

    /** Returns a copy that no event ends before a minimum hold. An instantaneous fault stays so. */
    InjectedFault heldForAtLeast(Duration minimum) {
        if (planned.hold().isZero() || period.to() - period.start() >= minimum.toNanos()) {
            return this;
        }
        return new InjectedFault(planned.withHold(minimum).withoutUntil(), period, chosen, leader);
    }

    /** Returns when it was injected or, if it waited for an event, armed; in nanoseconds since the start of the run. */
    long due() {
        return planned.on().isPresent() ? planned.at().toNanos() : Math.max(0, period.from());
    }
}
