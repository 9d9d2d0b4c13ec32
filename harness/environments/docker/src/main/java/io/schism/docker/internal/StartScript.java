package io.schism.docker.internal;

import io.schism.base.spi.thread.Deadline;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects when the start script of a container has reached its real server. Before that, it may run a temporary one, as
 * vendors' images do to create users. That one can listen on the same port and join the cluster, so only the processes
 * tell them apart: a script is done when it has replaced itself, or when it only waits for the same programs.
 * Thread-safe.
 */
final class StartScript {
    /** How long the trial start waits for a script once a server listens. */
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A temporary server is also the only program of its script while it shuts down. */
    private static final Duration STEADY_ALONE = Duration.ofSeconds(10);

    /** Beside a temporary server, a script may run one slow tool, or sleep. */
    private static final Duration STEADY_WITH_OTHERS = Duration.ofSeconds(30);

    /** Suffices if the processes are as few as the trial start has seen in the end. */
    private static final Duration STEADY_AS_EXPECTED = Duration.ofSeconds(2);

    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

    private final OptionalInt expected;
    private final LongSupplier nanos;
    private Set<String> programs = Set.of();
    private Deadline nextLook = Deadline.after(Duration.ZERO);
    private long since;
    private int processes;
    private boolean hadOtherPrograms;

    /**
     * Creates an instance for one container.
     *
     * @param expected the {@link #processes} with which its script has ended in the trial start; empty in that start
     */
    StartScript(OptionalInt expected, LongSupplier nanos) {
        this.expected = expected;
        this.nanos = nanos;
    }

    /** Takes the next look at the container, and returns whether any server in it is the real one. */
    synchronized boolean isDone(ProcessTree tree) {
        if (tree.entries().isEmpty()) {
            return false;
        }
        Set<String> now = tree.programs();
        int scripts = tree.scripts().size();
        processes = scripts + now.size();
        if (!now.equals(programs)) {
            hadOtherPrograms |= !programs.isEmpty();
            programs = now;
            since = nanos.getAsLong();
        }
        if (scripts == 0) {
            hadOtherPrograms = false;
            return true;
        }
        Duration steady = processes <= expected.orElse(0)
                ? STEADY_AS_EXPECTED
                : now.size() == 1 ? STEADY_ALONE : STEADY_WITH_OTHERS;
        return !now.isEmpty() && nanos.getAsLong() - since >= steady.toNanos();
    }

    /** Returns whether the real server accepts connections. Until any does, looks only now and then. */
    synchronized boolean serves(Supplier<ProcessTree> tree, BooleanSupplier accepts) {
        if (accepts.getAsBoolean()) {
            // The server that has accepted may have been the temporary one.
            return isDone(tree.get()) && accepts.getAsBoolean();
        }
        if (nextLook.passed()) {
            nextLook = Deadline.after(LOOK_INTERVAL);
            var _ = isDone(tree.get());
        }
        return false;
    }

    /**
     * Returns the number of shells and programs at the last look. Returns 0 for a script that stays and has run other
     * programs before, because its temporary server may have had the same number.
     */
    synchronized int processes() {
        return hadOtherPrograms ? 0 : processes;
    }
}
