package io.schism.nightly.internal.process;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.core.spi.options.Jobs;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The runs that share this machine, each awaited by a thread of its own. Another may start only while the pressure is
 * low. Their number is limited like a congestion window: an overload halves it, and each undisturbed run adds one. Not
 * thread-safe.
 *
 * @param <T> the result of a run
 */
public final class ConcurrentRuns<T> {
    /** Leaves room for the peaks of a run, such as the restart of all its nodes. */
    private static final double MAX_PRESSURE_AT_START = Jobs.MAX_PRESSURE / 2;

    private final MachineCapacity capacity;
    private final Map<Integer, CompletableFuture<T>> running = new HashMap<>();
    private final BlockingQueue<Integer> ended = new LinkedBlockingQueue<>();
    private final Map<Integer, List<Instant>> overloads = new HashMap<>();
    private int limit;
    private long lastStartNanos;

    /** A run that has ended. */
    public record Ended<T>(T result, Overloads overloads) {}

    public ConcurrentRuns(MachineCapacity capacity) {
        this.capacity = capacity;
        limit = capacity.jobs().realTime();
    }

    /** Returns how many runs the machine is currently trusted with. */
    public int limit() {
        return limit;
    }

    public boolean isEmpty() {
        return running.isEmpty();
    }

    /** Returns whether another run may start now. The first always may. */
    public boolean hasRoom() {
        return running.isEmpty()
                || (running.size() < limit
                        && System.nanoTime() - lastStartNanos
                                >= capacity.stagger().toNanos()
                        && capacity.pressure().getAsDouble() <= MAX_PRESSURE_AT_START);
    }

    /** Returns the lowest number of a job that has no run, counted from 1. */
    public int freeJob() {
        int job = 1;
        while (running.containsKey(job)) {
            job++;
        }
        return job;
    }

    /** Starts a run. Its job is taken until {@link #poll} has returned it. */
    public void start(int job, Supplier<T> run) {
        lastStartNanos = System.nanoTime();
        CompletableFuture<T> result =
                CompletableFuture.supplyAsync(run, work -> DaemonThread.start("schism-job-" + job, work));
        running.put(job, result);
        var _ = result.whenComplete((value, failure) -> ended.add(job));
    }

    /** Waits up to a second for a run to end, and samples the pressure. Throws what that run has thrown. */
    public Optional<Ended<T>> poll() {
        try {
            Integer job = ended.poll(1, TimeUnit.SECONDS);
            samplePressure();
            return job == null ? Optional.empty() : Optional.of(take(job));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted", e);
        }
    }

    private void samplePressure() {
        if (running.size() < 2 || capacity.pressure().getAsDouble() <= Jobs.MAX_PRESSURE) {
            return;
        }
        if (!overloads.keySet().containsAll(running.keySet())) {
            limit = Math.min(limit, running.size() / 2);
        }
        Instant now = capacity.clock().instant();
        for (int job : running.keySet()) {
            overloads.computeIfAbsent(job, first -> new ArrayList<>()).add(now);
        }
    }

    private Ended<T> take(int job) {
        List<Instant> samples = Objects.requireNonNullElse(overloads.remove(job), List.of());
        if (samples.isEmpty()) {
            limit = Math.min(limit + 1, capacity.jobs().realTime());
        }
        try {
            return new Ended<>(Objects.requireNonNull(running.remove(job)).join(), new Overloads(samples));
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
