package io.schism.nemesis.internal.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment.Delay;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.spi.thread.DaemonThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Delays the inbound peer traffic of one node at a time, until closed. Without this delay, replication lag on a single
 * machine is under a millisecond, so stale local reads would go undetected. The lag is not treated as a fault, because
 * it is normal between data centers.
 */
public final class LaggingNode implements AutoCloseable {
    /**
     * The delays to apply, in milliseconds. The longer ones are for busy machines, where a client takes longer to send
     * its next request to another node.
     */
    private static final int[] LAGS = {30, 250, 100};

    /** The longest delay that is added at once. The node hears nothing for that long, which must not start an election. */
    private static final Duration STEP = Duration.ofMillis(250);

    private static final int MAX_STEPS = 4;

    private static final Duration TURN = Duration.ofMillis(250);

    /**
     * The pause between delaying one node and the next. Clients stall while the leader lags, so the pause keeps the
     * cluster free of lag most of the time.
     */
    private static final Duration BETWEEN_TURNS = Duration.ofSeconds(1);

    private final NetworkControl network;
    private final List<Node> nodes;
    private final Function<Node, Duration> wantedLag;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread = DaemonThread.of("lagging node", this::run);

    private LaggingNode(NetworkControl network, List<Node> nodes, Function<Node, Duration> wantedLag) {
        this.network = network;
        this.nodes = nodes;
        this.wantedLag = wantedLag;
    }

    /**
     * Starts delaying nodes in turn.
     *
     * @param nodes the members, at least two
     * @param seed the seed that determines the order in which the nodes are delayed
     * @param wantedLag returns the least lag for a node, which is honored up to 1 s; called on another thread
     */
    public static LaggingNode start(
            NetworkControl network, List<Node> nodes, long seed, Function<Node, Duration> wantedLag) {
        List<Node> order = new ArrayList<>(nodes);
        Collections.shuffle(order, new Random(seed));
        LaggingNode lagging = new LaggingNode(network, order, wantedLag);
        lagging.thread.start();
        return lagging;
    }

    private void run() {
        for (int turn = 0; stopped.getCount() > 0; turn++) {
            Node node = nodes.get(turn % nodes.size());
            // Rotate so that every node gets every delay.
            Duration lag = Duration.ofMillis(LAGS[(turn + turn / nodes.size()) % LAGS.length]);
            List<Link> links = nodes.stream()
                    .filter(other -> !other.equals(node))
                    .map(other -> new Link(other, node))
                    .toList();
            try {
                Duration wanted = wantedLag.apply(node);
                if (wanted.compareTo(STEP) < 0) {
                    delay(links, wanted.compareTo(lag) > 0 ? wanted : lag, 1, TURN);
                } else {
                    // A node falls behind by a step only after twice that time, because older messages still arrive.
                    delay(links, STEP, Math.min(MAX_STEPS, 1 + wanted.dividedBy(STEP)), STEP.multipliedBy(2));
                }
            } catch (FaultException ignored) {
                // Skip this node; delaying the next one may succeed.
            }
            await(BETWEEN_TURNS);
        }
    }

    /** Adds a delay several times, holding each step, and then removes them all. */
    private void delay(List<Link> links, Duration step, long steps, Duration hold) {
        try (ActiveLinkImpairment delay = network.impair(new Delay(step, Duration.ZERO, 0), links)) {
            await(hold);
            if (steps > 1) {
                delay(links, step, steps - 1, hold);
            }
        }
    }

    private void await(Duration time) {
        try {
            var unused = stopped.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            stopped.countDown();
        }
    }

    /** Stops delaying nodes and waits until the current delay is removed. */
    @Override
    public void close() {
        stopped.countDown();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
