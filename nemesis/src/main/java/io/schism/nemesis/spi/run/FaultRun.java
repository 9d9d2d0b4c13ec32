package io.schism.nemesis.spi.run;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.ActiveFault;
import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.FaultSkippedException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Verification;
import io.schism.nemesis.control.Control;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource.Occurrence;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import io.schism.nemesis.spi.PartialInjectionException;
import io.schism.nemesis.spi.catalog.FaultCatalog;
import io.schism.nemesis.spi.family.Procedure;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Aborted;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Before;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Begun;
import io.schism.nemesis.spi.lifecycle.FaultEvent.Evidence;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.nemesis.spi.run.ActiveFaults.Admission;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs one planned fault on its own thread, from awaiting its trigger to healing. */
final class FaultRun implements Runnable {
    /** Maximum number of attempts to choose targets that are not already down and do not break the quorum. */
    private static final int MAX_TARGET_ATTEMPTS = 20;

    /** The time within which a skipped fault is taken to have only checked its preconditions. */
    private static final Duration HARMLESS_ATTEMPT = Duration.ofSeconds(1);

    /** How long after choosing targets by their role a fault may be injected without asking for the leader again. */
    private static final Duration ROLE_VALIDITY = Duration.ofMillis(100);

    /** How long a fault that is aimed at a role waits for earlier faults to choose their targets. */
    private static final Duration TURN_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration TURN_INTERVAL = Duration.ofMillis(5);
    private static final Duration FIRST_VERIFY_INTERVAL = Duration.ofMillis(25);
    private static final Duration VERIFY_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_VERIFY_RETRIES = 2;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final PlannedFault planned;
    private final FaultCatalog catalog;
    private final Controls controls;
    private final NemesisOptions options;
    private final ActiveFaults activeFaults;
    private final FaultEvents events;
    private final FaultHealer healer;
    private final CountDownLatch stopping;
    private final CountDownLatch settled = new CountDownLatch(1);
    private volatile String name;
    private volatile List<Node> targets = List.of();
    private volatile Duration extraTimeout = Duration.ZERO;
    private volatile long injectedSince;
    private volatile boolean unhealed;
    private volatile boolean ended;
    /**
     * Nonzero only while the call that injects the fault is running. That call may outlive its timeout; if it then
     * takes effect, the fault is healed.
     */
    private volatile CountDownLatch injecting = new CountDownLatch(0);
    /**
     * The number of consecutive verification attempts that threw or timed out. Such an error does not show that the
     * fault has no effect, because another fault may hold the node's lock.
     */
    private int measurementErrors;

    private Deadline rolesExpire = Deadline.after(Duration.ZERO);
    private Duration held = Duration.ZERO;
    /** When the injection should start, relative to the start of the run. */
    private volatile Duration due;

    private volatile @Nullable ArmedTrigger starting;
    private @Nullable ArmedTrigger ending;

    FaultRun(
            PlannedFault planned,
            FaultCatalog catalog,
            Controls controls,
            NemesisOptions options,
            ActiveFaults activeFaults,
            FaultEvents events,
            FaultHealer healer,
            CountDownLatch stopping) {
        this.planned = planned;
        this.catalog = catalog;
        this.due = planned.at();
        this.controls = controls;
        this.options = options;
        this.activeFaults = activeFaults;
        this.events = events;
        this.healer = healer;
        this.stopping = stopping;
        this.name = planned.label();
    }

    @Override
    public void run() {
        try {
            try {
                choose(planned.on().map(this::awaitStart).orElse(planned)).ifPresent(this::execute);
            } finally {
                Stream.of(starting, ending).filter(Objects::nonNull).forEach(ArmedTrigger::close);
            }
        } catch (FaultSkippedException e) {
            skip(String.valueOf(e.getMessage()));
        } catch (PartialInjectionException e) {
            unhealed = true; // already reported
        } catch (FaultException e) {
            problem(NemesisProblem.Kind.NOT_INJECTED, e.getMessage());
        } finally {
            var _ = controls.takeAssumedLeader(planned);
            var unusedChoice = controls.takeChoice(planned);
            settled.countDown();
            awaitInjection();
            // An unhealed fault stays registered, so that later faults account for its impact.
            if (!unhealed) {
                activeFaults.remove(planned.id());
            }
            ended = true;
        }
    }

    /** Returns whether the fault was healed, has failed or was skipped. Thread-safe. */
    boolean ended() {
        return ended;
    }

    /** Returns whether the event that starts the fault has occurred. Thread-safe. */
    boolean triggerFired() {
        return Optional.ofNullable(starting).flatMap(ArmedTrigger::occurrence).isPresent();
    }

    /** Waits until the fault has taken effect, has failed or was skipped. Thread-safe. */
    void awaitSettled() {
        try {
            settled.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns how long the fault was active before healing began. Call this after {@link #run}, on its thread. */
    Duration held() {
        return held;
    }

    /** Records the plan entry that repeats this fault, with the name and the targets that it had. */
    void announceAs(PlannedFault entry) {
        events.event(entry, name, targets, new FaultEvent.Planned());
    }

    /**
     * Waits for the event that starts the fault, and returns the plan entry with that event's nodes filled in.
     *
     * @throws FaultSkippedException if the trigger does not fire
     */
    private PlannedFault awaitStart(Trigger trigger) {
        arm(trigger);
        ArmedTrigger armed = Objects.requireNonNull(starting);
        armed.await(trigger.get(Trigger.WITHIN).toNanos(), stopping);
        Occurrence event = armed.occurrence()
                .orElseThrow(() -> new FaultSkippedException(
                        "its trigger never fired (no matching " + trigger.event() + " event)"));
        triggered(true, "starts because " + event.description());
        if (stopped(armed.dueNanos() - System.nanoTime())) {
            throw new FaultSkippedException(Nemesis.ENDED_FIRST);
        }
        due = Duration.ofNanos(events.now() - (System.nanoTime() - armed.dueNanos()));
        String nodes = Stream.of(planned.get(PlannedFault.NODES).split(","))
                .map(node -> switch (node.strip()) {
                    case Trigger.EVENT_NODE -> controls.plannedName(event.node());
                    case Trigger.PEER_NODE ->
                        controls.plannedName(event.peer()
                                .orElseThrow(() -> new FaultSkippedException("its event has no peer: " + trigger)));
                    default -> node;
                })
                .collect(Collectors.joining(","));
        return nodes.isEmpty() ? planned : planned.with(PlannedFault.NODES, nodes);
    }

    /** Arms the trigger that starts the fault. Idempotent; may be called before the thread of this fault starts. */
    void arm(Trigger trigger) {
        if (starting == null) {
            if (controls.nodes().stream().map(Node::name).anyMatch(trigger.get(Trigger.NODE)::equals)) {
                controls.followLeader(planned); // the trigger must watch the node that the fault will hit
            }
            starting = ArmedTrigger.starting(trigger, catalog.source(trigger), controls);
        }
    }

    private void releaseStartingEvent() {
        if (starting != null) {
            starting.close();
            if (starting.releasedEarly()) {
                triggered(true, "the event was released before the fault landed");
            }
        }
    }

    private void reportEnd(Trigger trigger) {
        Optional.ofNullable(ending)
                .flatMap(ArmedTrigger::occurrence)
                .ifPresentOrElse(
                        event -> triggered(true, "ends because " + event.description()),
                        () -> triggered(false, "ends although its trigger never fired: " + trigger));
    }

    private void triggered(boolean fired, String message) {
        events.event(planned, name, targets, new FaultEvent.Triggered(fired, message));
    }

    private Optional<Fault> choose(PlannedFault resolved) {
        FaultVariant variant = catalog.variant(planned.fault(), planned.variant());
        Random random = new Random(planned.seed());
        Admission admission = Admission.ADMITTED;
        for (int draw = 0; draw < MAX_TARGET_ATTEMPTS; draw++) {
            if (stopping.getCount() == 0) {
                skip(Nemesis.ENDED_FIRST);
                return Optional.empty();
            }
            Fault fault = TimedCall.call(
                    "choosing targets for " + planned.label(),
                    options.injectTimeout(),
                    () -> variant.create(resolved, controls, random),
                    tooLate -> {});
            rolesExpire = Deadline.after(ROLE_VALIDITY);
            if (draw == 0 && controls.assumesLeader(planned)) {
                awaitTurn();
            }
            admission = activeFaults.tryAdd(
                    planned.id(),
                    fault.maskable() ? fault.impact() : fault.impact().withoutTargets(),
                    controls.nodes(),
                    planned.get(PlannedFault.KEEP_QUORUM),
                    due.plus(planned.hold()),
                    draw == MAX_TARGET_ATTEMPTS - 1);
            if (admission == Admission.ADMITTED) {
                name = fault.name();
                targets = fault.impact().targets();
                extraTimeout = Collections.max(List.of(Duration.ZERO, fault.extraTimeout()));
                activeFaults.allowFor(extraTimeout);
                return Optional.of(fault);
            }
            if (admission == Admission.MASKED && starting != null) {
                // A restarted node can cause the event before the fault that stopped it has finished healing.
                Polling.sleep(FIRST_VERIFY_INTERVAL);
            }
        }
        skip(admission.reason());
        return Optional.empty();
    }

    /**
     * Faults that wait for the same election see its result in any order, and a later one could mask an earlier one.
     */
    private void awaitTurn() {
        var _ = Polling.until(
                Boolean::booleanValue, () -> activeFaults.isNext(planned.id()), TURN_INTERVAL, TURN_TIMEOUT);
    }

    private void execute(Fault fault) {
        StaleNames.Aftermath aftermath =
                healer.expect(catalog.effects(planned.fault(), planned.variant()), targets, extraTimeout);
        Before before = TargetStates.capture(fault, controls, options.verifyTimeout());
        if (rolesExpire.passed()) {
            requireSameLeader();
        }
        // Arm before injecting, because the fault may cause the event before the injection returns.
        planned.until()
                .ifPresent(until -> ending = ArmedTrigger.ending(until, catalog.source(until), controls, targets));
        long startNanos = events.now();
        injectedSince = System.nanoTime();
        injecting = new CountDownLatch(1);
        ActiveFault activeFault = TimedCall.call(
                name,
                options.injectTimeout().plus(fault.extraTimeout()),
                () -> inject(fault, startNanos, aftermath),
                late -> healLate(fault, late, startNanos, aftermath),
                injecting::countDown);
        long activeSince = events.now();
        try {
            begun(fault, startNanos, before);
            settled.countDown();
            releaseStartingEvent();
            if (activeFault instanceof Procedure procedure) {
                carryOut(procedure);
                activeSince = events.now();
            }
            verifyAndHold(activeFault, fault.takesEffectLate() ? options.verifyGracePeriod() : Duration.ZERO);
            planned.until().ifPresent(this::reportEnd);
        } finally {
            held = Duration.ofNanos(events.now() - activeSince);
            heal(activeFault, aftermath);
        }
    }

    private void carryOut(Procedure procedure) {
        try {
            procedure.carryOut(new Procedure.Surroundings() {
                @Override
                public long now() {
                    return events.now();
                }

                @Override
                public Duration undisturbedFor() {
                    return activeFaults.aloneFor(planned.id());
                }

                @Override
                public boolean ending() {
                    return stopping.getCount() == 0;
                }
            });
        } catch (FaultException e) {
            problem(NemesisProblem.Kind.NOT_INJECTED, name + " failed: " + e.getMessage());
        }
    }

    /** Skips a fault that is aimed at a role if another node has become leader since its targets were chosen. */
    private void requireSameLeader() {
        Optional<Node> assumed = controls.takeAssumedLeader(planned);
        if (assumed.isPresent()
                && controls.cluster()
                        .leader()
                        .filter(now -> !now.equals(assumed.get()))
                        .isPresent()) {
            throw new FaultSkippedException(
                    "it is aimed at a role, but the leader changed before it could be injected");
        }
    }

    /**
     * Injects the fault. A partial or aborted injection is reported here rather than by the caller, which
     * may already have timed out and stopped waiting. A failed rollback that can be retried becomes the healing of an
     * unverified fault.
     */
    private ActiveFault inject(Fault fault, long startNanos, StaleNames.Aftermath aftermath) {
        fault.hazard().ifPresent(hazard -> controls.hazards().begin(planned.id(), hazard, targets));
        try {
            return fault.inject();
        } catch (PartialInjectionException e) {
            events.partiallyInjected(planned, startNanos, name, targets, String.valueOf(e.getMessage()));
            throw e;
        } catch (RuntimeException e) {
            Optional<Runnable> rollback = FaultException.pendingRollback(e);
            if (rollback.isPresent()) {
                Verification failed = new Verification(false, String.valueOf(e.getMessage()), Map.of());
                return ActiveFault.of(() -> failed, rollback.get());
            }
            if (FaultException.rolledBack(e)) {
                controls.hazards().end(planned.id(), true);
                if (!(e instanceof FaultSkippedException)) {
                    // Half an injection can leave as much in the caches as a whole one.
                    FaultException.rollBack(e, () -> healer.awaitCaches(planned, name, aftermath, System.nanoTime()));
                }
            }
            Duration latency = Duration.ofNanos(events.now() - startNanos);
            boolean rolledBack = FaultException.rolledBack(e);
            unhealed = !rolledBack;
            if (!rolledBack || !(e instanceof FaultSkippedException) || latency.compareTo(HARMLESS_ATTEMPT) > 0) {
                events.event(planned, name, targets, new Aborted(latency, rolledBack));
            }
            throw e;
        }
    }

    private void begun(Fault fault, long startNanos, Before before) {
        long effect = events.now();
        Duration late = Duration.ofNanos(startNanos).minus(due);
        Begun begun = new Begun(
                Duration.ofNanos(effect - startNanos), late, before, fault.impact(), controls.takeChoice(planned));
        events.begun(planned, effect, name, targets, begun);
    }

    private void verifyAndHold(ActiveFault activeFault, Duration gracePeriod) {
        long end = System.nanoTime() + planned.hold().toNanos();
        long verifyDeadline = end + gracePeriod.toNanos();
        long lastCheck = System.nanoTime();
        boolean maskedBefore = activeFaults.isMasked(planned.id());
        Verification verification = verify(activeFault);
        Verification reported = null;
        long interval = FIRST_VERIFY_INTERVAL.toNanos();
        ArmedTrigger awaited = ending;
        while (true) {
            if (awaited != null && awaited.occurrence().isPresent()) {
                long saved = Math.max(0, end - awaited.dueNanos());
                end -= saved;
                verifyDeadline -= saved;
                awaited = null;
            }
            // Extend the verification deadline while another fault hides this fault's effect. That fault may have ended
            // since the measurement began.
            long now = System.nanoTime();
            if (maskedBefore || activeFaults.isMasked(planned.id())) {
                verifyDeadline += now - lastCheck;
            }
            lastCheck = now;
            if (verification.verified() && reported == null) {
                evidence(verification);
                reported = verification;
            }
            // Once the fault is verified, measure again only at the end of the hold time. Retry if that measurement
            // shows no effect, because a strobing clock shows the correct time half of the time.
            long remaining = (verification.verified() || verification.idle() ? end : verifyDeadline) - now;
            long sleepNanos = verification.verified() ? remaining : Math.min(remaining, interval);
            interval = Math.min(2 * interval, VERIFY_INTERVAL.toNanos());
            boolean retriesDone = measurementErrors == 0 || measurementErrors > MAX_VERIFY_RETRIES;
            if (awaited != null) {
                awaited.await(sleepNanos, stopping);
            }
            if ((remaining <= 0 && retriesDone) || stopped(awaited == null ? sleepNanos : 0)) {
                break;
            }
            maskedBefore = activeFaults.isMasked(planned.id());
            verification = verify(activeFault);
        }
        if (reported == null && planned.hold().equals(Nemesis.INDEFINITELY)) {
            // A fault that is healed on request may have had its first effect since the last measurement.
            verification = verify(activeFault);
        }
        recordOutcome(verification, reported);
    }

    /** Records the final verification result, just before healing. */
    private void recordOutcome(Verification last, @Nullable Verification reported) {
        if (!last.equals(reported)) {
            evidence(last);
        }
        if (last.verified()) {
            events.verified(planned);
        } else if (reported == null && last.idle()) {
            Set<Control<?>> needs =
                    catalog.variant(planned.fault(), planned.variant()).needs();
            if (needs.contains(Control.LINKS) || needs.contains(Control.PACKETS)) {
                events.idleLinks(planned, name, last.message());
            } else {
                events.unverified(planned, name, last.message());
            }
        } else if (reported == null) {
            // The fault had nothing to affect, or the run ended first. Report it as unverified.
            events.unverified(planned, name, "no measurable effect: " + last.message());
        } else {
            problem(NemesisProblem.Kind.NOT_VERIFIED, name + " ended before it was healed: " + last.message());
        }
    }

    private Verification verify(ActiveFault activeFault) {
        try {
            Verification verification =
                    TimedCall.call("verifying " + name, options.verifyTimeout(), activeFault::verify, tooLate -> {});
            measurementErrors = 0;
            return verification;
        } catch (FaultException e) {
            measurementErrors++;
            return new Verification(false, String.valueOf(e.getMessage()), Map.of());
        }
    }

    private void evidence(Verification verification) {
        events.event(planned, name, targets, new Evidence(verification));
    }

    private void heal(ActiveFault activeFault, StaleNames.Aftermath aftermath) {
        if (!healer.heal(new FaultHealer.Injected(
                planned, name, targets, activeFault, extraTimeout, injectedSince, aftermath))) {
            unhealed = true;
        }
    }

    /**
     * Waits uninterruptibly until a timed-out injection has either failed, or taken effect and been healed. Until then
     * the fault counts as active, so that it is considered when deciding whether another fault would break the quorum
     * or endanger a majority's data. If the injection hangs forever, so does this thread; stopping the nemesis has its
     * own timeout.
     */
    private void awaitInjection() {
        boolean interrupted = false;
        while (true) {
            try {
                if (injecting.await(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
                    break;
                }
                if (controls.cluster().lost().isPresent()) {
                    unhealed = true; // the injection's effect is unknown
                    break;
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Heals an injection that took effect after its timeout. Runs on the injection's thread. */
    private void healLate(Fault fault, ActiveFault activeFault, long startNanos, StaleNames.Aftermath aftermath) {
        try {
            begun(fault, startNanos, Before.UNKNOWN);
        } finally {
            heal(activeFault, aftermath);
        }
    }

    private boolean stopped(long nanos) {
        try {
            return stopping.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void skip(String reason) {
        events.skipped(planned, name, targets, reason);
    }

    private void problem(NemesisProblem.Kind kind, @Nullable String message) {
        events.problem(planned, name, targets, kind, String.valueOf(message));
    }
}
