package io.schism.core.internal.progress;

import io.schism.api.spi.admin.NodePoll;
import io.schism.api.spi.system.AdminRequests;
import io.schism.api.spi.system.AdminRequests.Sequence;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.family.SharedProcesses;
import io.schism.nemesis.spi.family.PerNode;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Restarts nodes after each kind of log entry and snapshot, and reads their state before any client writes. Under load,
 * the last entry before a crash is almost always a client's write, and the next one covers what recovery got wrong.
 *
 * <h2>Phases</h2>
 * The clients pause. Until the hold time ends, each round may run a maintenance operation, sends the system's next
 * {@link AdminRequests}, kills and restarts one node or all, and waits for them to catch up. Their state hashes and
 * members are recorded before and after, and the effects of the requests are compared with what was acknowledged.
 * Healing undoes the requests and resumes the clients.
 *
 * <h2>Failure modes</h2>
 * No round starts while another fault is active, except for an added member. The rounds end at the first failure.
 */
final class IdleRestarts implements Fault {

    /** The operations that leave the workload's history as it is. */
    private static final List<Action> ACTIONS = List.of(Action.SNAPSHOT, Action.DEFRAGMENT, Action.RECONFIGURE);

    /** One round in this many restarts all nodes. */
    private static final int ALL_NODES_PERIOD = 4;

    private final Controls controls;
    private final IdleControl control;
    private final Random random;
    private final List<String> rounds = new CopyOnWriteArrayList<>();
    private volatile boolean ending;

    private IdleRestarts(Controls controls, Random random) {
        this.controls = controls;
        this.control = controls.get(IdleControl.CONTROL);
        this.random = random;
    }

    static FaultVariant variant() {
        return IdleFaults.variant("Pauses the clients, and restarts nodes after each kind of administrative request.")
                .causes(Effect.IDLES_CLIENTS, Effect.RESTARTS)
                .verifiedBy("the requests and the restarted nodes of each round")
                .named("restart", (planned, nodes, controls, random) -> new IdleRestarts(controls, random));
    }

    @Override
    public String name() {
        return "restarts with paused clients";
    }

    @Override
    public Impact impact() {
        return Impact.on(controls.nodes());
    }

    @Override
    public ActiveFault inject() {
        IdleControl.Run run = control.run();
        Optional<Sequence> requests = run.system() instanceof AdminRequests system
                ? system.adminRequests(run.environment(), random)
                : Optional.empty();
        if (control.restarting.getAndSet(true)) {
            throw new FaultSkippedException("an earlier idle:restart is still active");
        }
        Runnable resume = control.pauseClients();
        Thread work = DaemonThread.start("nemesis " + name(), () -> runRounds(requests));
        return ActiveFault.of(this::verify, () -> {
            ending = true;
            IdleFaults.join(work);
            try {
                requests.ifPresent(Sequence::close);
                control.restarting.set(false);
            } finally {
                resume.run();
            }
        });
    }

    private Verification verify() {
        List<String> done = List.copyOf(rounds);
        return new Verification(
                !done.isEmpty(),
                Formats.count(done.size(), "round") + (done.isEmpty() ? "" : ", the last with " + done.getLast()),
                Map.of("rounds", done));
    }

    private void runRounds(Optional<Sequence> requests) {
        ProgressCheck progress = control.run().progress();
        control.drain();
        try {
            boolean healthy = progress.awaitCatchUp();
            while (healthy && !ending) {
                healthy = progress.disturbed() ? Polling.sleep(Duration.ofMillis(100)) : round(progress, requests);
            }
        } catch (FaultException e) {
            // The supervisor reports a node that cannot start.
            control.run().events().note(name() + " ended early: " + e.getMessage());
        }
    }

    private boolean round(ProgressCheck progress, Optional<Sequence> requests) {
        Node node = controls.nodes().get(random.nextInt(controls.nodes().size()));
        List<Node> restarted = random.nextInt(ALL_NODES_PERIOD) == 0 ? controls.nodes() : List.of(node);
        Map<Node, NodeStatus> before = progress.statuses();
        long revision =
                before.values().stream().mapToLong(NodeStatus::revision).min().orElse(0);
        progress.recordStates(restarted, revision);

        List<String> steps = send(node, requests);
        steps.add("a restart of " + Node.names(restarted));
        String description = String.join(", ", steps);
        try (PerNode<SharedProcesses.Hold> killed = PerNode.of(restarted, controls.processes()::kill)) {
            rounds.add(description);
        }
        if (!progress.awaitCatchUp(before)) {
            return false;
        }
        progress.recordStates(controls.nodes(), revision);
        return requests.stream().allMatch(sequence -> hadEffects(sequence, description));
    }

    /** Sends the requests of a round to a node, and returns their names. */
    private List<String> send(Node node, Optional<Sequence> requests) {
        List<String> steps = new ArrayList<>();
        Action action = ACTIONS.get(random.nextInt(ACTIONS.size()));
        boolean maintains = requests.isEmpty() || random.nextInt(3) == 0;
        try {
            controls.find(Control.ADMINISTRATION)
                    .filter(admin ->
                            maintains && admin.unsupportedReason(action).isEmpty())
                    .ifPresent(admin -> {
                        admin.perform(action, node);
                        steps.add(action.id());
                    });
            requests.ifPresent(sequence -> steps.add(sequence.sendNext(node)));
        } catch (FaultException e) {
            steps.add("a failed request (" + e.getMessage() + ")");
        }
        return steps;
    }

    private boolean hadEffects(Sequence sequence, String after) {
        return NodePoll.query(controls.nodes(), sequence::read).entrySet().stream()
                .allMatch(state -> control.compare(
                        state.getKey(),
                        sequence.acknowledged(),
                        state.getValue(),
                        after,
                        control.run().events().nanos()));
    }
}
