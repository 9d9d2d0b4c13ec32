package io.schism.api.spi.contract;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Lifecycle;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.nemesis.Polling;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Opens sessions and makes bounded, retried calls for the checks of one {@link Contract}. */
final class Probe {
    /** How much longer than its timeout a call may take, on a busy machine. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    /** How long an acknowledged write may stay invisible before it counts as lost. */
    private static final Duration MAX_STALENESS = Duration.ofSeconds(30);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private final Contract contract;
    private final String prefix = "contract" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX) + "-";
    private final long startedAt = System.nanoTime();
    private final AtomicLong keys = new AtomicLong();

    Probe(Contract contract) {
        this.contract = contract;
    }

    Contract contract() {
        return contract;
    }

    List<Node> nodes() {
        return contract.environment().nodes();
    }

    /** Returns a key that has never been used, so that a late write of an earlier attempt cannot interfere. */
    String newKey() {
        return prefix + keys.incrementAndGet();
    }

    /** Waits for the new cluster, and sets it up as a run does. */
    void start() {
        long launched = System.nanoTime();
        Node ready = Readiness.await(contract.environment(), contract.database(), contract.readyTimeout());
        Node leader = contract.unreportedLeader()
                .apply(Duration.ofNanos(System.nanoTime() - launched))
                .orElse(ready);
        Lifecycle.of(contract.database()).setUp(contract.environment(), leader, contract.readyTimeout());
    }

    void awaitReady() {
        var _ = Readiness.await(contract.environment(), contract.database(), contract.readyTimeout());
    }

    ClientContext context(Node node) {
        return ClientContext.of(contract.environment(), node, contract.callTimeout())
                .forWorkload(contract.workload().name());
    }

    Session connect(Node node) {
        try {
            return bounded("connect() to " + node, () -> contract.database().connect(context(node)));
        } catch (CheckEnded e) {
            throw e;
        } catch (RuntimeException e) {
            throw CheckEnded.failed("connect() to " + node + " threw " + e
                    + "; it must succeed even if the node is down, so connect on the first call instead");
        }
    }

    /** Fails the check if the client itself has failed, which a retry would hide. */
    void requireWorkingClient() {
        for (Node node : nodes()) {
            Lifecycle.of(contract.database())
                    .clientFailure(node, Duration.ofNanos(System.nanoTime() - startedAt))
                    .ifPresent(reason -> {
                        throw CheckEnded.failed(reason);
                    });
        }
    }

    /** Skips the check unless the system declares the capability. */
    void require(Class<?> capability) {
        if (!contract.database().capabilities().contains(capability)) {
            throw CheckEnded.skipped("the system does not declare " + capability.getSimpleName());
        }
    }

    /** Returns a node that has just accepted a write. */
    Node writableNode() {
        return retry("a write to any node", () -> {
            StoreException failure = null;
            for (Node node : nodes()) {
                try (Session session = connect(node)) {
                    Register.of(session, this).write(newKey(), 1);
                    return node;
                } catch (StoreException e) {
                    failure = e;
                }
            }
            throw Objects.requireNonNull(failure);
        });
    }

    /** Runs the steps with a new key on a node that accepts writes, and starts over if a call fails. */
    void onWritableNode(String what, Steps steps) {
        var _ = retry(what, () -> {
            try (Session session = connect(writableNode())) {
                return bounded(what, contract.readyTimeout().plus(GRACE), () -> {
                    steps.run(session, newKey());
                    return true;
                });
            }
        });
    }

    /** Requests that use one session, and keys that start with {@code key}. */
    interface Steps {
        void run(Session session, String key);
    }

    /** Repeats an attempt until it throws no {@link StoreException}; elections and slow starts are not mistakes. */
    <T> T retry(String what, Supplier<T> attempt) {
        Deadline deadline = Deadline.after(contract.readyTimeout());
        while (true) {
            try {
                return attempt.get();
            } catch (StoreException e) {
                requireWorkingClient();
                if (deadline.passed()) {
                    throw CheckEnded.failed(what + " did not succeed within "
                            + Durations.format(contract.readyTimeout()) + "; the last error was: " + e.getMessage());
                }
                if (!Polling.sleep(RETRY_INTERVAL)) {
                    throw new EnvironmentException("interrupted");
                }
            }
        }
    }

    /**
     * Reads until acknowledged writes are visible, which tells a stale read from a loss. A stale read fails the check
     * unless the declared guarantee allows it.
     *
     * @param what names the read
     * @param mismatch reads, and describes the result unless it is the expected one
     * @param hint what to do about a loss
     */
    void awaitVisible(String what, Supplier<Optional<String>> mismatch, String hint) {
        Optional<String> first = mismatch.get();
        if (first.isEmpty()) {
            return;
        }
        long start = System.nanoTime();
        Duration limit =
                Collections.min(List.of(MAX_STALENESS, contract.readyTimeout().dividedBy(2)));
        Optional<String> last = Polling.until(Optional::isEmpty, mismatch, RETRY_INTERVAL, limit);
        if (last.isPresent()) {
            String observed = what + " " + last.get() + ", even after " + Durations.format(limit);
            throw CheckEnded.failed(
                    limit.equals(MAX_STALENESS)
                            ? "lost write: " + observed + "; " + hint
                            : "write not visible: " + observed + "; raise --ready-timeout to "
                                    + Durations.format(MAX_STALENESS.multipliedBy(2))
                                    + " to tell lag from a loss; if it is lost, " + hint);
        }
        if (contract.workload().settleTime(contract.guarantee()).isZero()) {
            throw CheckEnded.failed("stale read: " + what + " " + first.get() + ", which it did "
                    + Formats.duration(System.nanoTime() - start) + " later, so nothing was lost; make reads"
                    + " linearizable, or declare a weaker guarantee for "
                    + contract.workload().name());
        }
    }

    /** Makes one call into the adapter, and fails the check if it outlasts the call timeout. */
    <T> T bounded(String what, Supplier<T> call) {
        return bounded(what, contract.callTimeout().plus(GRACE), call);
    }

    /** Makes one call that inspects a replica. It may take several requests, so the call timeout does not bound it. */
    <T> T inspect(String what, Supplier<T> call) {
        return bounded(what, contract.readyTimeout().plus(GRACE), call);
    }

    private <T> T bounded(String what, Duration limit, Supplier<T> call) {
        FutureTask<T> task = new FutureTask<>(call::get);
        DaemonThread.start("contract", task);
        try {
            return task.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw CheckEnded.failed(what + " had not returned after " + Durations.format(limit)
                    + "; give up after ClientContext.timeout() or timeout_ms, which is "
                    + Durations.format(contract.callTimeout()));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted", e);
        } finally {
            task.cancel(true);
        }
    }
}
