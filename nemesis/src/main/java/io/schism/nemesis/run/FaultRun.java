package io.schism.nemesis.run;

import io.schism.nemesis.Fault;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.HalfDoneException;
import io.schism.nemesis.Healing;
import io.schism.nemesis.NotNowException;
import io.schism.nemesis.Polling;
import io.schism.nemesis.Proof;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.FaultVariant;
import io.schism.nemesis.run.FaultEvent.Begun;
import io.schism.nemesis.run.FaultEvent.Evidence;
import io.schism.nemesis.run.FaultEvent.Healed;
import io.schism.nemesis.run.FaultsInForce.Room;
import io.schism.nemesis.schedule.PlannedFault;
import io.schism.nemesis.target.Node;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one planned fault on its own thread, from choosing the targets to healing. */
final class FaultRun implements Runnable {
    /** Maximum number of attempts to choose targets that are not already down and do not break the quorum. */
    private static final int DRAWS = 20;

    private static final Duration BETWEEN_PROOFS = Duration.ofMillis(200);
    private static final int FURTHER_QUESTIONS = 2;
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(200);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private final PlannedFault planned;
    private final FaultVariant variant;
    private final Controls controls;
    private final NemesisOptions options;
    private final FaultsInForce inForce;
    private final FaultEvents events;
    private final CountDownLatch stopping;
    private volatile String name;
    private volatile List<Node> victims = List.of();
    private volatile boolean unhealed;
    /**
     * Zero while no injection is running. An injection that timed out may continue, and is healed if it takes effect.
     */
    private volatile CountDownLatch injecting = new CountDownLatch(0);
    /**
     * The number of consecutive measurement errors. An error is inconclusive, because another fault may hold the node's
     * lock.
     */
    private int unanswered;

    FaultRun(
            PlannedFault planned,
            FaultVariant variant,
            Controls controls,
            NemesisOptions options,
            FaultsInForce inForce,
            FaultEvents events,
            CountDownLatch stopping) {
        this.planned = planned;
        this.variant = variant;
        this.controls = controls;
        this.options = options;
        this.inForce = inForce;
        this.events = events;
        this.stopping = stopping;
        this.name = planned.label();
    }

    @Override
    public void run() {
        try {
            choose().ifPresent(this::carryOut);
        } catch (NotNowException e) {
            skip(String.valueOf(e.getMessage()));
        } catch (HalfDoneException e) {
            unhealed = true; // already reported
        } catch (FaultException e) {
            problem(Problem.Kind.NOT_INJECTED, e.getMessage());
        } finally {
            awaitInjection();
            // An unhealed fault stays registered, so that later faults account for its impact.
            if (!unhealed) {
                inForce.leave(planned.id());
            }
        }
    }

    private Optional<Fault> choose() {
        Random random = new Random(planned.seed());
        Room room = Room.FREE;
        for (int draw = 0; draw < DRAWS; draw++) {
            if (stopping.getCount() == 0) {
                skip(Nemesis.ENDED_FIRST);
                return Optional.empty();
            }
            Fault fault = Bounded.call(
                    "choosing targets for " + planned.label(),
                    options.injectLimit(),
                    () -> variant.create(planned, controls, random),
                    tooLate -> {});
            room = inForce.enter(planned.id(), fault.impact(), controls.nodes(), planned.get(PlannedFault.KEEP_QUORUM));
            if (room == Room.FREE) {
                name = fault.name();
                victims = fault.impact().targets();
                return Optional.of(fault);
            }
        }
        skip(room.why());
        return Optional.empty();
    }

    private void carryOut(Fault fault) {
        Map<String, Object> before = before(fault);
        long decided = events.now();
        injecting = new CountDownLatch(1);
        Healing healing = Bounded.call(
                name,
                options.injectLimit().plus(fault.waits()),
                () -> injected(fault, decided),
                late -> healLate(fault, late, decided),
                injecting::countDown);
        try {
            begun(fault, decided, before);
            proveAndHold(healing);
        } finally {
            heal(healing);
        }
    }

    /** Injects the fault. Reports a partial injection here, because the caller may already have timed out. */
    private Healing injected(Fault fault, long decided) {
        try {
            return fault.inject();
        } catch (HalfDoneException e) {
            events.halfDone(planned, decided, name, victims, String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void begun(Fault fault, long decided, Map<String, Object> before) {
        long effect = events.now();
        Duration late = Duration.ofNanos(decided).minus(planned.at());
        Begun begun = new Begun(Duration.ofNanos(effect - decided), late, before, fault.impact());
        events.begun(planned, effect, name, victims, begun);
    }

    /**
     * Captures the state just before the injection for the fault log, which shows whether a target was already down.
     */
    private Map<String, Object> before(Fault fault) {
        Map<String, Object> states = new LinkedHashMap<>();
        try {
            states.putAll(Bounded.call(
                    "reading the state before " + name, options.proveLimit(), this::states, tooLate -> {}));
            states.putAll(Bounded.call(
                    "reading the state before " + name, options.proveLimit(), fault::before, tooLate -> {}));
        } catch (FaultException e) {
            states.put("unseen", String.valueOf(e.getMessage())); // inject the fault anyway
        }
        return states;
    }

    private Map<String, Object> states() {
        Map<String, Object> states = new LinkedHashMap<>();
        for (Node victim : victims) {
            states.put(victim.name(), controls.processes().state(victim).name().toLowerCase(Locale.ROOT));
        }
        return states;
    }

    private void proveAndHold(Healing healing) {
        long end = System.nanoTime() + planned.hold().toNanos();
        long patience = end + options.proofPatience().toNanos();
        long looked = System.nanoTime();
        Proof proof = prove(healing);
        Proof told = null;
        while (true) {
            // Extend the verification deadline while another fault masks this one.
            long now = System.nanoTime();
            if (inForce.hide(planned.id())) {
                patience += now - looked;
            }
            looked = now;
            if (proof.happened() && told == null) {
                evidence(proof);
                told = proof;
            }
            // Once verified, measure again only at the end of the hold. Retry if that fails, because a strobing clock
            // is correct half of the time.
            long left = (proof.happened() || proof.idle() ? end : patience) - System.nanoTime();
            long nap = proof.happened() ? left : Math.min(left, BETWEEN_PROOFS.toNanos());
            boolean askedEnough = unanswered == 0 || unanswered > FURTHER_QUESTIONS;
            if ((left <= 0 && askedEnough) || stopped(nap)) {
                break;
            }
            proof = prove(healing);
        }
        judge(proof, told);
    }

    /** Records the final verification result, just before healing. */
    private void judge(Proof last, @Nullable Proof told) {
        if (!last.equals(told)) {
            evidence(last);
        }
        if (last.happened()) {
            events.proved(planned);
        } else if (told == null && last.idle()) {
            events.idle(planned, name, last.sentence());
        } else if (told == null) {
            // The fault had nothing to affect, or the run ended first. Report that it did not happen.
            events.unproved(planned, name, "no measurable effect: " + last.sentence());
        } else {
            problem(Problem.Kind.NOT_PROVED, name + " ended before it was healed: " + last.sentence());
        }
    }

    private Proof prove(Healing healing) {
        try {
            Proof proof = Bounded.call("verifying " + name, options.proveLimit(), healing::prove, tooLate -> {});
            unanswered = 0;
            return proof;
        } catch (FaultException e) {
            unanswered++;
            return new Proof(false, String.valueOf(e.getMessage()), Map.of());
        }
    }

    private void evidence(Proof proof) {
        events.event(planned, name, victims, new Evidence(proof));
    }

    private void heal(Healing healing) {
        long decided = events.now();
        long giveUp = System.nanoTime() + options.healPatience().toNanos();
        for (int attempt = 1; ; attempt++) {
            // An interrupt asks this thread to stop, but it must heal the fault first.
            boolean interrupted = Thread.interrupted();
            try {
                Bounded.call("healing " + name, options.healLimit(), () -> closed(healing), tooLate -> {});
                events.event(planned, name, victims, new Healed(Duration.ofNanos(events.now() - decided), attempt));
                return;
            } catch (FaultException e) {
                Optional<String> lost = controls.cluster().lost();
                if (lost.isPresent() || System.nanoTime() > giveUp) {
                    unhealed = true;
                    problem(
                            Problem.Kind.NOT_HEALED,
                            name + " could not be healed: " + lost.orElse(String.valueOf(e.getMessage())));
                    return;
                }
                Polling.sleep(BETWEEN_ATTEMPTS);
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /**
     * Waits uninterruptibly until a timed-out injection has either failed, or taken effect and been healed. Until then
     * it counts as active, so that other faults preserve a quorum and a majority with intact data. If the injection
     * hangs forever, so does this thread; stopping the nemesis has its own timeout.
     */
    private void awaitInjection() {
        boolean interrupted = false;
        while (true) {
            try {
                if (injecting.await(BETWEEN_LOOKS.toNanos(), TimeUnit.NANOSECONDS)) {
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
    private void healLate(Fault fault, Healing healing, long decided) {
        try {
            begun(fault, decided, Map.of());
        } finally {
            heal(healing);
        }
    }

    private static boolean closed(Healing healing) {
        healing.close();
        return true;
    }

    private boolean stopped(long nanos) {
        try {
            return stopping.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void skip(String why) {
        events.skipped(planned, name, victims, why);
    }

    private void problem(Problem.Kind kind, @Nullable String sentence) {
        events.problem(planned, name, victims, kind, String.valueOf(sentence));
    }
}
