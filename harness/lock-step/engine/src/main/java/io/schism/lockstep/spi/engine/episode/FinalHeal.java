package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.checks.AdminEffects;
import io.schism.lockstep.spi.engine.cluster.ApplicationClients;
import io.schism.lockstep.spi.engine.cluster.ClusterState;
import io.schism.lockstep.spi.engine.cluster.SteppedClients.Invocation;
import io.schism.lockstep.spi.engine.cluster.SteppedCluster;
import io.schism.lockstep.spi.engine.cluster.SteppedNode;
import io.schism.lockstep.spi.engine.log.Tolerance;
import io.schism.lockstep.spi.engine.steps.StepRunner;
import io.schism.lockstep.spi.schedule.ScheduleStep;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.run.Incident.StallKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The step {@code heal}. The cluster has recovered when it has acknowledged a new write, and every member has returned
 * that write. The members then report their configurations. Not thread-safe.
 */
final class FinalHeal {
    private final StepRunner steps;
    private final SteppedCluster cluster;
    private final ClusterState state;
    private final ScheduleStep step;
    private final List<Invocation> writes = new ArrayList<>();
    private final List<Invocation> reads = new ArrayList<>();
    private final Set<Node> members = new TreeSet<>();
    private final Set<Node> behind = new TreeSet<>();

    private Optional<Invocation> acknowledged = Optional.empty();
    private long acknowledgedTime;

    /** How many commands of an application each member must apply. */
    private int commands;

    FinalHeal(StepRunner steps, ScheduleStep step) {
        this.step = step;
        this.steps = steps;
        cluster = steps.cluster();
        state = steps.state();
    }

    void run() throws IOException {
        if (state.application().isPresent() && ApplicationClients.lacksRequest(step)) {
            // No generator has a command in this state.
            new Settling(steps).run();
            return;
        }
        AdminEffects effects = new AdminEffects(state);
        FairRounds rounds = new FairRounds(steps);
        while (rounds.next()) {
            if (rounds.attempts()) {
                attempt(rounds);
            }
            if (recovered()) {
                for (SteppedNode node : state.running()) {
                    if (members.contains(node.name())) {
                        cluster.clients().recordConfiguration(node.name());
                    }
                }
                effects.check(acknowledged.orElseThrow().node(), members, acknowledgedTime);
                if (state.store().isPresent() && !steps.ended()) {
                    new StoreAudit(steps).conclude();
                }
                // Last, because it can depose the leader.
                if (step.argument().equals("campaign")) {
                    new ElectionTimers(steps).check(effects.voters());
                }
                return;
            }
        }
        if (!steps.ended()) {
            reportStall(rounds);
        }
    }

    private void attempt(FairRounds rounds) throws IOException {
        rounds.join();
        if (acknowledgedWrite().isEmpty()) {
            rounds.elect();
        }
        int number = rounds.attempt();
        List<SteppedNode> running = state.running();
        if (acknowledgedWrite().isEmpty() && !running.isEmpty()) {
            // A node may take itself for the leader without being one, so every other attempt goes round.
            SteppedNode target = running.stream()
                    .filter(node -> node.leads() && number % 2 == 0)
                    .findFirst()
                    .orElse(running.get(number / 2 % running.size()));
            String command = state.application().isPresent() ? step.argument() : "";
            writes.add(steps.call(ScheduleStep.of(StepKind.WRITE, target.name()).with(command), target));
        }
        Optional<Invocation> write = acknowledgedWrite();
        if (write.isEmpty()) {
            return;
        }
        SteppedNode writer = state.node(write.get().node());
        if (acknowledged.isEmpty() && !writer.running()) {
            writes.remove(write.get()); // it cannot name the members that must apply the write
            return;
        } else if (acknowledged.isEmpty()) {
            acknowledged = write;
            commands = state.application()
                    .map(all -> all.commandsAt(writer.name()))
                    .orElse(0);
            acknowledgedTime = state.log().now();
            members.addAll(cluster.clients().members(writer));
            behind.addAll(members);
        } else {
            forgetRemovedMembers();
        }
        for (SteppedNode node : state.running()) {
            if (state.application().isEmpty() && node.running() && behind.contains(node.name())) {
                // Learners serve only local reads. One linearizable read shows whether a write was lost.
                reads.add(steps.call(
                        node.equals(writer) && !node.removalRequested() ? StepKind.READ : StepKind.READ_LOCAL, node));
            }
        }
    }

    /**
     * A removal that was waiting for a leader can be committed after the write, and end the member before it has read.
     */
    private void forgetRemovedMembers() throws IOException {
        Optional<SteppedNode> witness = state.running().stream()
                .filter(node ->
                        members.contains(node.name()) && !behind.contains(node.name()) && !node.removalRequested())
                .findFirst();
        if (witness.isPresent()) {
            Set<Node> current = cluster.clients().members(witness.get());
            state.nodes().stream()
                    .filter(node -> node.removalRequested() && !current.contains(node.name()))
                    .forEach(node -> members.remove(node.name()));
            behind.retainAll(members);
        }
    }

    private Optional<Invocation> acknowledgedWrite() {
        return writes.stream().filter(Invocation::succeeded).findFirst();
    }

    private boolean recovered() {
        if (acknowledged.isEmpty()) {
            return false;
        }
        long element = ((Request.Append) acknowledged.get().request()).element();
        reads.stream().filter(read -> read.elements().contains(element)).forEach(read -> behind.remove(read.node()));
        state.application().ifPresent(all -> behind.removeIf(node -> all.commandsAt(node) >= commands));
        return behind.isEmpty();
    }

    private void reportStall(FairRounds rounds) throws IOException {
        List<Node> running = state.running().stream().map(SteppedNode::name).toList();
        if (acknowledged.isPresent()) {
            for (Node node : behind) {
                rounds.reportStall(
                        rounds.lagOf(node, StallKind.MEMBER), List.of(node), node + " did not apply a new write");
            }
        } else if (HealthyVoters.lastVoterLacksQuorum(cluster)) {
            state.log().tolerate(Tolerance.UNSETTLED);
        } else if (running.size() > 1 && state.running().stream().noneMatch(SteppedNode::leads)) {
            rounds.reportStall(StallKind.NO_LEADER, running, "no node became a working leader");
        } else {
            rounds.reportStall(StallKind.CLUSTER, running, "no write succeeded");
        }
    }
}
