package io.schism.nemesis.spi.crash;

import io.schism.nemesis.Polling;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.crash.CrashPoint.Situation;
import io.schism.nemesis.spi.crash.CrashPoint.Step;
import io.schism.nemesis.spi.crash.CrashPointChooser.Crash;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.run.Nemesis;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Injects the faults of a sweep, and waits for their progress. Once the nemesis stops, every method returns at once.
 * Thread-safe.
 */
final class SweepFaults {
    /** The ID of a fault that never begins. */
    static final int NONE = 0;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(40);
    private static final Duration VERIFY_TIMEOUT = Duration.ofMillis(400);
    private static final Duration UNTIL_STOPPED = Duration.ofDays(365);

    /** Gives responses that were sent too early time to arrive, and loses all that can be lost. */
    private static final Map<String, String> POWER = Map.of("stall", "30ms", "undo", "all");

    private final Nemesis nemesis;
    private final Set<Integer> fired = ConcurrentHashMap.newKeySet();
    private final Set<Integer> begun = ConcurrentHashMap.newKeySet();
    private final Set<Integer> verified = ConcurrentHashMap.newKeySet();
    /** The fault that blocks fsync ahead of a power failure, by the ID of the latter. */
    private final Map<Integer, Integer> stalls = new ConcurrentHashMap<>();

    SweepFaults(Nemesis nemesis) {
        this.nemesis = nemesis;
    }

    void changed(FaultEvent event) {
        if (event.what() instanceof FaultEvent.Triggered) {
            fired.add(event.id());
        } else if (event.what() instanceof FaultEvent.Begun) {
            begun.add(event.id());
        } else if (event.what() instanceof FaultEvent.Evidence evidence && evidence.verified()) {
            verified.add(event.id());
        }
    }

    boolean fired(int fault) {
        return fired.contains(fault);
    }

    boolean begun(int fault) {
        return begun.contains(fault);
    }

    boolean verified(int fault) {
        return verified.contains(fault);
    }

    boolean stopped() {
        return nemesis.stopped();
    }

    /**
     * Arms a crash, and returns its fault without waiting for the node to take the step.
     *
     * @param watched how long the caller has already watched for the step
     */
    int arm(Crash crash, Node node, Duration watched) {
        Step step = crash.point().step();
        Trigger trigger = trigger(crash, node);
        return switch (crash.mode().effect) {
            case KILL -> request("kill@one", node, Map.of(), trigger, watched);
            case POWER ->
                crash.mode().phase == Phase.BEFORE
                        ? request("power@one", node, POWER, trigger, watched)
                        : armLatePower(node, trigger, watched);
            case IO_ERROR ->
                request(
                        "disk:io-error",
                        node,
                        Map.of(
                                "operation",
                                Objects.requireNonNull(step.operation()).id(),
                                "phase",
                                crash.mode().phase.id(),
                                "path",
                                step.pattern()),
                        trigger,
                        watched);
        };
    }

    /**
     * Lets the operation return but no later sync, so that the node can act on what is not durable before the power
     * fails.
     */
    private int armLatePower(Node node, Trigger trigger, Duration watched) {
        Map<String, String> delayed = new TreeMap<>(trigger.conditions());
        delayed.put(Trigger.AFTER.name(), "200ms");
        int power = request("power@one", node, POWER, new Trigger(trigger.event(), delayed), watched);
        stalls.put(power, request("disk:slow-fsync", node, Map.of("delay", "60s"), trigger, watched));
        return power;
    }

    private static Trigger trigger(Crash crash, Node node) {
        Step step = crash.point().step();
        Map<String, String> conditions = new TreeMap<>();
        conditions.put(Trigger.NODE.name(), node.name());
        // Outlasts every situation. In a replay, it keeps a missed step from crashing the node much later.
        conditions.put(Trigger.WITHIN.name(), crash.point().situation() == Situation.LOAD ? "6s" : "30s");
        if (step.operation() == null) {
            conditions.put("pattern", step.pattern());
            return new Trigger("log", conditions);
        }
        conditions.put("operation", step.operation().id());
        conditions.put("path", step.pattern());
        conditions.put("phase", crash.mode().phase.id());
        return new Trigger("file", conditions);
    }

    /** Injects a fault that lasts until it is healed, and returns it when it has begun or was skipped. */
    int inject(String label, Node node) {
        return awaitBegun(request(label, node, Map.of(), null, Duration.ZERO));
    }

    int cutPower(Node node) {
        return awaitBegun(request("power@one", node, POWER, null, Duration.ZERO));
    }

    /** Injects an instantaneous fault, and returns it when it is over. */
    int perform(String label, Node node) {
        int fault = inject(label, node);
        awaitVerified(fault);
        heal(fault);
        return fault;
    }

    /**
     * Waits for a fault to begin, and briefly for its verification, which never comes for a request whose node has
     * crashed.
     */
    void awaitVerified(int fault) {
        awaitBegun(fault);
        await(() -> verified(fault) || !nemesis.active(fault), VERIFY_TIMEOUT);
    }

    /** Heals or disarms a fault, and waits for that. */
    void heal(int fault) {
        Optional.ofNullable(stalls.remove(fault)).ifPresent(this::heal);
        nemesis.heal(fault);
        await(() -> !nemesis.active(fault));
    }

    private int awaitBegun(int fault) {
        await(() -> begun(fault) || !nemesis.active(fault));
        return fault;
    }

    private int request(
            String label, Node node, Map<String, String> parameters, @Nullable Trigger trigger, Duration watched) {
        FaultLabel fault = FaultLabel.parse(label);
        Map<String, String> all = new TreeMap<>(parameters);
        all.put(PlannedFault.NODES.name(), node.name());
        try {
            return nemesis.inject(fault.fault(), fault.variant(), all, Optional.ofNullable(trigger), watched);
        } catch (IllegalStateException e) {
            if (!stopped()) {
                throw e;
            }
            return NONE;
        }
    }

    /** Waits for a condition, and returns false if the nemesis stopped. */
    boolean await(BooleanSupplier condition) {
        await(condition, UNTIL_STOPPED);
        return !stopped();
    }

    void await(BooleanSupplier condition, Duration timeout) {
        Polling.until(Boolean::booleanValue, () -> stopped() || condition.getAsBoolean(), POLL_INTERVAL, timeout);
    }
}
