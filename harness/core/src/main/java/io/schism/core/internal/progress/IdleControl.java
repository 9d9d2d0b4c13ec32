package io.schism.core.internal.progress;

import io.schism.api.environment.Environment;
import io.schism.api.spi.event.EventStream;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.GuaranteeTally;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The control of the {@link IdleFaults}: pauses the clients of a run, and collects what the faults find. Thread-safe.
 */
public final class IdleControl {

    static final Control<IdleControl> CONTROL =
            new Control<>("replicas that report their state and survive a restart", IdleControl.class);

    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(500);

    private final AtomicInteger pauses = new AtomicInteger();
    private final ViolationCollector findings = new ViolationCollector("admin-effects");
    private final GuaranteeTally effects = findings.guarantee("admin-effects-survive-restart");

    /** Whether {@link IdleRestarts} are under way. Two at once would undo each other's requests. */
    final AtomicBoolean restarting = new AtomicBoolean();

    private long compared;
    private volatile @Nullable Run run;

    /**
     * The parts of a run that exist only once its nodes have started.
     *
     * @param pendingCalls supplies the number of client calls in flight
     */
    public record Run(
            Database system,
            Environment environment,
            EventStream events,
            ProgressCheck progress,
            LongSupplier pendingCalls) {}

    /** Returns whether the faults can test a system. */
    public static boolean supports(Database system) {
        return system.capabilities().contains(Replica.class)
                && Lifecycle.of(system).restartsAfterCrash();
    }

    /** Connects this control to its run. Call this before the first fault. */
    public void start(Run started) {
        run = started;
    }

    Run run() {
        return Objects.requireNonNull(run);
    }

    /** Returns whether clients must not send new requests now. */
    public boolean clientsPaused() {
        return pauses.get() > 0;
    }

    /** Pauses the clients, and returns the idempotent action that resumes them. */
    Runnable pauseClients() {
        pauses.incrementAndGet();
        AtomicBoolean resumed = new AtomicBoolean();
        return () -> {
            if (!resumed.getAndSet(true)) {
                pauses.decrementAndGet();
            }
        };
    }

    /** Waits briefly for the calls in flight. Some, such as those for a lock, wait for a client that is paused. */
    void drain() {
        var _ = Polling.until(
                pending -> pending == 0, run().pendingCalls()::getAsLong, Duration.ofMillis(20), DRAIN_TIMEOUT);
    }

    /**
     * Compares what a node has with what was acknowledged, and returns whether they agree.
     *
     * @param after what preceded the read, such as {@code RoleAdd and a restart of n2}
     */
    synchronized boolean compare(
            Node node, Map<String, String> acknowledged, Map<String, String> actual, String after, long time) {
        record Details(
                String item, String expected, @Nullable String observed) {}
        for (Map.Entry<String, String> item : acknowledged.entrySet()) {
            compared++;
            effects.checked();
            String observed = actual.get(item.getKey());
            if (!item.getValue().equals(observed)) {
                findings.addOnNodes(
                        Anomaly.of("wrong-admin-effect"),
                        "Wrong effect of an administrative request: after " + after + ", " + item.getKey() + " was "
                                + observed + " on " + node + Formats.at(time) + "; expected " + item.getValue(),
                        List.of(node.name()),
                        new Details(item.getKey(), item.getValue(), observed));
                findings.observedAt(time);
                return false;
            }
        }
        return true;
    }

    /** Returns the result of the comparisons, or empty if there were none. Call this once, after the last fault. */
    public synchronized Optional<CheckResult> result() {
        return compared == 0
                ? Optional.empty()
                : Optional.of(findings.result(
                        Map.of(),
                        null,
                        "administrative requests had their effects in " + Formats.count(compared, "comparison")));
    }
}
