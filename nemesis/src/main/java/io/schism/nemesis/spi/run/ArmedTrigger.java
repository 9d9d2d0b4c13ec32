package io.schism.nemesis.spi.run;

import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.family.EventSource.Occurrence;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A trigger that waits for its event. It fires at most once. Thread-safe. */
final class ArmedTrigger implements AutoCloseable {
    /** The longest time for which an event is held, because the injection may itself wait for the held node. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(3);

    private static final long STOP_POLL_NANOS = Duration.ofMillis(50).toNanos();

    private final Predicate<Node> where;
    private final Duration delay;
    private final CountDownLatch fired = new CountDownLatch(1);
    /** Completes when the event may go on: with false if that was forced by {@link #MAX_HOLD}. */
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private long remaining;
    private volatile long dueNanos;
    private volatile @Nullable Occurrence occurrence;
    private EventSource.@Nullable Subscription subscription;

    private ArmedTrigger(Trigger trigger, Predicate<Node> where) {
        this.where = where;
        this.delay = trigger.get(Trigger.AFTER);
        this.remaining = trigger.get(Trigger.COUNT);
    }

    /** Arms a trigger that starts a fault. Without a delay, its event is held until {@link #close}. */
    static ArmedTrigger starting(Trigger trigger, EventSource source, Controls controls) {
        return arm(
                trigger, source, controls, List.of(), trigger.get(Trigger.AFTER).isZero());
    }

    /** Arms a trigger that ends a fault with these targets. Its event is not held. */
    static ArmedTrigger ending(Trigger trigger, EventSource source, Controls controls, List<Node> targets) {
        return arm(trigger, source, controls, targets, false);
    }

    private static ArmedTrigger arm(
            Trigger trigger, EventSource source, Controls controls, List<Node> targets, boolean holds) {
        ArmedTrigger armed = new ArmedTrigger(trigger, where(trigger.get(Trigger.NODE), controls, targets));
        if (!holds) {
            armed.released.complete(true);
        }
        armed.subscription = source.subscribe(trigger, controls, armed::occurred);
        return armed;
    }

    private static Predicate<Node> where(String selector, Controls controls, List<Node> targets) {
        return switch (selector) {
            case "any" -> node -> true;
            case "target" -> targets::contains;
            case "other" -> Predicate.not(targets::contains);
            case "leader" -> controls.leader().stream().toList()::contains;
            case "follower" -> Predicate.not(controls.leader().stream().toList()::contains);
            default -> node -> controls.plannedName(node).equals(selector);
        };
    }

    private synchronized CompletableFuture<?> occurred(Occurrence event) {
        if (!where.test(event.node()) || --remaining != 0) {
            return CompletableFuture.completedFuture(true);
        }
        dueNanos = System.nanoTime() + delay.toNanos();
        occurrence = event;
        fired.countDown();
        return released.completeOnTimeout(false, MAX_HOLD.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Waits until the trigger has fired, the nanoseconds have passed, or the nemesis is stopping. */
    void await(long nanos, CountDownLatch stopping) {
        Deadline deadline = Deadline.after(Duration.ofNanos(nanos));
        try {
            while (!deadline.passed() && stopping.getCount() > 0) {
                if (fired.await(Math.min(deadline.remainingNanos(), STOP_POLL_NANOS), TimeUnit.NANOSECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the event that fired the trigger, or empty if it has not fired. */
    Optional<Occurrence> occurrence() {
        return Optional.ofNullable(occurrence);
    }

    /** Returns the {@link System#nanoTime()} at which to act. Meaningful once the trigger has fired. */
    long dueNanos() {
        return dueNanos;
    }

    /** Returns whether the event had to be released before {@link #close}. */
    boolean releasedEarly() {
        return !released.getNow(true);
    }

    /** Releases the held event and stops listening. Idempotent; called by the thread that armed the trigger. */
    @Override
    public void close() {
        released.complete(true);
        EventSource.Subscription open = subscription;
        subscription = null;
        if (open != null) {
            open.close();
        }
    }
}
