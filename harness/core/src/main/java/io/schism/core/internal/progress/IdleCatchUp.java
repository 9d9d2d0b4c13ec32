package io.schism.core.internal.progress;

import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.history.Effect;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.Impact;
import io.schism.nemesis.Verification;
import io.schism.nemesis.family.FaultVariant;
import java.util.List;
import java.util.Map;

/**
 * Requires the nodes to catch up while no client writes. Inject it just before another fault ends.
 *
 * <h2>Phases</h2>
 * The clients pause for the hold time, and then until every node serves reads and has the highest revision.
 *
 * <h2>Failure modes</h2>
 * A node that applies nothing is reported by the {@link ProgressCheck}. Time does not count while another fault is
 * active.
 */
record IdleCatchUp(IdleControl control) implements Fault {

    static FaultVariant variant() {
        return IdleFaults.variant("Pauses the clients, and resumes them only when every node has caught up.")
                .causes(Effect.IDLES_CLIENTS)
                .verifiedBy("the number of client calls in flight, which must not grow")
                .named(
                        "catch-up",
                        (planned, nodes, controls, random) -> new IdleCatchUp(controls.get(IdleControl.CONTROL)));
    }

    @Override
    public String name() {
        return "pause the clients";
    }

    @Override
    public Impact impact() {
        return Impact.on(List.of());
    }

    @Override
    public ActiveFault inject() {
        Runnable resume = control.pauseClients();
        control.drain();
        long before = control.run().pendingCalls().getAsLong();
        Thread catchUp = DaemonThread.of("nemesis catch-up", () -> {
            try {
                control.run().progress().awaitCatchUp();
            } finally {
                resume.run();
            }
        });
        return ActiveFault.of(() -> verify(before), () -> {
            if (catchUp.getState() == Thread.State.NEW) {
                catchUp.start();
            }
            IdleFaults.join(catchUp);
        });
    }

    private Verification verify(long before) {
        long pending = control.run().pendingCalls().getAsLong();
        return new Verification(
                pending <= before, Formats.count(pending, "call") + " in flight", Map.of("pending", pending));
    }
}
