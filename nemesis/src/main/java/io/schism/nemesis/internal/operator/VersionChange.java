package io.schism.nemesis.internal.operator;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.VersionOrder;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.UpgradeControl;
import io.schism.nemesis.control.UpgradeControl.Build;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.SharedBuilds.Progress;
import io.schism.nemesis.family.SharedBuilds.Step;
import io.schism.nemesis.family.SharedProcesses.Hold;
import io.schism.nemesis.spi.family.HealthWait;
import io.schism.nemesis.spi.family.Procedure.Surroundings;
import io.schism.nemesis.spi.upgrade.Rollout;
import io.schism.nemesis.spi.upgrade.Rollout.Member;
import io.schism.nemesis.spi.upgrade.Rollout.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Moves nodes to the other build one at a time, each only while the cluster is healthy. It stops at a node that does
 * not serve, and leaves that on the new build. Not thread-safe.
 */
final class VersionChange {
    private final Controls controls;
    private final UpgradeControl upgrades;
    private final NodeInstaller installer;
    private final Build to;
    private final Map<Node, Member> members = new LinkedHashMap<>();
    private Outcome outcome = Outcome.INCOMPLETE;
    private String obstacle = "";

    private VersionChange(Controls controls, UpgradeControl upgrades, Build to) {
        this.controls = controls;
        this.upgrades = upgrades;
        this.installer = new NodeInstaller(controls, upgrades);
        this.to = to;
    }

    /**
     * Returns the next change without beginning it.
     *
     * @throws FaultSkippedException if another is in progress, or the system cannot make it
     */
    static VersionChange next(Controls controls) {
        UpgradeControl upgrades = controls.get(Control.VERSIONS);
        Build to = controls.sharedBuilds().next();
        upgrades.steps().obstacle(to).ifPresent(reason -> {
            throw new FaultSkippedException(reason);
        });
        return new VersionChange(controls, upgrades, to);
    }

    Build to() {
        return to;
    }

    /** Returns a phrase such as {@code upgrade to 3.7.4} or {@code rollback to 3.6.17}. */
    String describe() {
        String from = upgrades.name(to.other());
        String name = upgrades.name(to);
        boolean older = VersionOrder.isNumbered(from) && VersionOrder.isOlder(name, from);
        return (to == Build.INITIAL ? "rollback" : older ? "downgrade" : "upgrade") + " to " + name;
    }

    /** Returns how long changing these nodes can take once the run is ending. */
    Duration longest(List<Node> nodes) {
        Duration replacements = controls.find(Control.CONTAINERS)
                .filter(any -> upgrades.targetImage().isPresent())
                .map(containers -> nodes.stream().map(containers::timeout).reduce(Duration.ZERO, Duration::plus))
                .orElse(Duration.ZERO);
        return HealthWait.longest(controls).multipliedBy(2L * nodes.size() + 2).plus(replacements);
    }

    /** Prepares the cluster, and returns whether it is ready for the first node. If not, nothing has changed. */
    boolean prepare(Surroundings run) {
        try {
            return whenHealthy(run, () -> upgrades.steps().prepare(to));
        } catch (FaultException e) {
            if (!FaultException.rolledBack(e)) {
                throw e;
            }
            obstacle = String.valueOf(e.getMessage());
            return false;
        }
    }

    /** Changes the nodes in order, and returns whether all of them serve. */
    boolean change(List<Node> nodes, Duration gap, Surroundings run) {
        for (Node node : nodes) {
            if (!members.isEmpty() && !(Polling.sleep(gap) && awaitHealthy(run))) {
                return false;
            }
            restart(node, run);
            if (!awaitHealthy(run)) {
                return false;
            }
            installer.require(node, to);
            announce(Step.SERVING, node, node + " serves on " + upgrades.name(to));
        }
        outcome = Outcome.COMPLETED;
        return true;
    }

    /** Has the system finish a change of all nodes, and returns whether it has. Until then, the change is incomplete. */
    boolean conclude(Surroundings run) {
        outcome = Outcome.INCOMPLETE;
        if (!whenHealthy(run, upgrades.steps()::conclude)) {
            return false;
        }
        outcome = Outcome.COMPLETED;
        return true;
    }

    /** Gives the new build to the nodes that other faults add from now on. */
    void includeAddedNodes() {
        installer.installOnAddedNodes(to);
    }

    private void restart(Node node, Surroundings run) {
        announce(Step.STOPPING, node, node + " is about to stop for the " + describe());
        long stoppedAt = run.now();
        Hold stopped = installer.install(node, to);
        members.put(node, new Member(node.name(), stoppedAt, OptionalLong.empty()));
        try {
            stopped.close();
        } catch (FaultException e) {
            // The new build may have exited at once, which the supervisor checks.
            obstacle = String.valueOf(e.getMessage());
            return;
        }
        announce(Step.STARTED, node, node + " has started on " + upgrades.name(to));
    }

    /** Runs a step once the cluster is healthy, and again if it fails beside another fault. */
    private boolean whenHealthy(Surroundings run, Runnable step) {
        while (awaitHealthy(run)) {
            long start = run.now();
            try {
                step.run();
                return true;
            } catch (FaultException e) {
                boolean disturbed = run.undisturbedFor().toNanos() < run.now() - start;
                if (!disturbed || run.ending() || !FaultException.rolledBack(e)) {
                    throw e;
                }
            }
        }
        return false;
    }

    private boolean awaitHealthy(Surroundings run) {
        HealthWait.Result result = new HealthWait(controls, run)
                .await(
                        node -> members.computeIfPresent(
                                node,
                                (same, member) -> member.servingAt().isPresent()
                                        ? member
                                        : new Member(member.node(), member.stoppedAt(), OptionalLong.of(run.now()))),
                        () -> false);
        switch (result) {
            case HealthWait.Healthy _ -> obstacle = "";
            case HealthWait.Interrupted(String reason) -> giveUp(Outcome.INCOMPLETE, reason);
            case HealthWait.Stalled stalled -> {
                // Before the first node, the cluster is left to the check of the run's recovery.
                boolean failed = !members.isEmpty()
                        && controls.sharedBuilds().referee().stalled(stalled.nodes(), stalled.waited());
                giveUp(
                        failed ? Outcome.FAILED : Outcome.INCOMPLETE,
                        stalled.describe() + (obstacle.isEmpty() ? "" : " (" + obstacle + ")"));
            }
        }
        return result instanceof HealthWait.Healthy;
    }

    private void giveUp(Outcome result, String reason) {
        outcome = result;
        obstacle = reason;
    }

    /** Reports the end of the change. {@code fallback} stands in for the last node if none has changed. */
    void announceEnd(Node fallback) {
        announce(Step.DONE, changed().isEmpty() ? fallback : changed().getLast(), "the " + describe() + " has ended");
    }

    private void announce(Step step, Node node, String description) {
        controls.sharedBuilds().announce(new Progress(step, to, node, description));
    }

    /** Returns the nodes that have been given the new build. */
    List<Node> changed() {
        return List.copyOf(members.keySet());
    }

    /** Restarts a node on the build that it had before, without waiting for it. */
    void revert(Node node) {
        installer.install(node, to.other()).close();
    }

    Rollout rollout() {
        return new Rollout(
                to == Build.INITIAL,
                upgrades.name(to.other()),
                upgrades.name(to),
                outcome,
                List.copyOf(members.values()));
    }

    /** A node that does not serve on the new build shows that the fault has happened. */
    Verification verify(Map<String, Object> measurements) {
        List<String> clauses = new ArrayList<>();
        String downtimes = members.values().stream()
                .flatMap(member -> member.servingAt().stream()
                        .mapToObj(
                                serving -> member.node() + " after " + Formats.duration(serving - member.stoppedAt())))
                .collect(Collectors.joining(", "));
        if (!downtimes.isEmpty()) {
            clauses.add("serving on " + upgrades.name(to) + ": " + downtimes);
        }
        if (outcome != Outcome.COMPLETED) {
            clauses.add("the " + describe() + " was given up" + (obstacle.isEmpty() ? "" : ": " + obstacle));
        }
        return new Verification(outcome != Outcome.INCOMPLETE, String.join("; ", clauses), measurements);
    }
}
