package io.schism.lockstep.spi.engine;

import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.spi.engine.SteppedClients.Invocation;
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

    private final Stepper stepper;
    private final SteppedCluster cluster;
    private final ScheduleStep step;
    private final List<Invocation> writes = new ArrayList<>();
    private final List<Invocation> reads = new ArrayList<>();
    private final Set<Node> members = new TreeSet<>();
    private final Set<Node> behind = new TreeSet<>();

    private Optional<Invocation> acknowledged = Optional.empty();
    private long acknowledgedTime;

    /** How many commands of an application each member must apply. */
    private int commands;

    FinalHeal(Stepper stepper, SteppedCluster cluster, ScheduleStep step) {
        this.step = step;
        this.stepper = stepper;
        this.cluster = cluster;
    }

    void run() throws IOException {
        if (cluster.application.isPresent() && ApplicationClients.lacksRequest(step)) {
            // No generator has a command in this state.
            new Settling(stepper, cluster).run();
            return;
        }
        AdminEffects effects = new AdminEffects(cluster);
        FairRounds rounds = new FairRounds(stepper, cluster);
        while (rounds.next()) {
            if (rounds.attempts()) {
                attempt(rounds);
            }
            if (recovered()) {
                for (SteppedNode node : stepper.running()) {
                    if (members.contains(node.name())) {
                        cluster.recordConfiguration(node.name());
                    }
                }
                effects.check(acknowledged.orElseThrow().node, members, acknowledgedTime);
                if (cluster.store.isPresent() && !stepper.ended()) {
                    new StoreAudit(stepper, cluster, cluster.store.get()).conclude();
                }
                // Last, because it can depose the leader.
                if (step.argument().equals("campaign")) {
                    new ElectionTimers(stepper).check(effects.voters());
                }
                return;
            }
        }
        if (!stepper.ended()) {
            reportStall(rounds);
        }
    }

    private void attempt(FairRounds rounds) throws IOException {
        rounds.join();
        if (acknowledgedWrite().isEmpty()) {
            rounds.elect();
        }
        int number = rounds.attempt();
        List<SteppedNode> running = stepper.running();
        if (acknowledgedWrite().isEmpty() && !running.isEmpty()) {
            // A node may take itself for the leader without being one, so every other attempt goes round.
            SteppedNode target = running.stream()
                    .filter(node -> node.leads() && number % 2 == 0)
                    .findFirst()
                    .orElse(running.get(number / 2 % running.size()));
            String command = cluster.application.isPresent() ? step.argument() : "";
            writes.add(
                    stepper.call(ScheduleStep.of(StepKind.WRITE, target.name()).with(command), target));
        }
        Optional<Invocation> write = acknowledgedWrite();
        if (write.isEmpty()) {
            return;
        }
        SteppedNode writer = cluster.find(write.get().node).orElseThrow();
        if (acknowledged.isEmpty() && !writer.running()) {
            writes.remove(write.get()); // it cannot name the members that must apply the write
            return;
        } else if (acknowledged.isEmpty()) {
            acknowledged = write;
            commands = cluster.application
                    .map(all -> all.commandsAt(writer.name()))
                    .orElse(0);
            acknowledgedTime = cluster.log.now();
            members.addAll(cluster.members(writer));
            behind.addAll(members);
        } else {
            forgetRemovedMembers();
        }
        for (SteppedNode node : stepper.running()) {
            if (cluster.application.isEmpty() && node.running() && behind.contains(node.name())) {
                // Learners serve only local reads. One linearizable read shows whether a write was lost.
                reads.add(stepper.call(
                        node.equals(writer) && !node.removalRequested ? StepKind.READ : StepKind.READ_LOCAL, node));
            }
        }
    }

    /**
     * A removal that was waiting for a leader can be committed after the write, and end the member before it has read.
     */
    private void forgetRemovedMembers() throws IOException {
        Optional<SteppedNode> witness = stepper.running().stream()
                .filter(node ->
                        members.contains(node.name()) && !behind.contains(node.name()) && !node.removalRequested)
                .findFirst();
        if (witness.isPresent()) {
            Set<Node> current = cluster.members(witness.get());
            cluster.nodes().stream()
                    .filter(node -> node.removalRequested && !current.contains(node.name()))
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
        long element = ((Request.Append) acknowledged.get().request).element();
        reads.stream().filter(read -> read.elements().contains(element)).forEach(read -> behind.remove(read.node));
        cluster.application.ifPresent(all -> behind.removeIf(node -> all.commandsAt(node) >= commands));
        return behind.isEmpty();
    }

    private void reportStall(FairRounds rounds) throws IOException {
        List<Node> running = stepper.running().stream().map(SteppedNode::name).toList();
        if (acknowledged.isPresent()) {
            for (Node node : behind) {
                rounds.reportStall(
                        rounds.lagOf(node, StallKind.MEMBER), List.of(node), node + " did not apply a new write");
            }
        } else if (cluster.membership.lastVoterLacksQuorum()) {
            cluster.log.tolerate(Tolerance.UNSETTLED);
        } else if (running.size() > 1 && stepper.running().stream().noneMatch(SteppedNode::leads)) {
            rounds.reportStall(StallKind.NO_LEADER, running, "no node became a working leader");
        } else {
            rounds.reportStall(StallKind.CLUSTER, running, "no write succeeded");
        }
    }
}
