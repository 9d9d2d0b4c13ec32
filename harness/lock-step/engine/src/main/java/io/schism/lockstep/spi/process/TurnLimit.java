package io.schism.lockstep.spi.process;

import io.schism.base.spi.text.Formats;
import io.schism.lockstep.spi.step.BusyLoopException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Bounds the reaction of a {@link VirtualProcess} whose strands keep waking each other. Not thread-safe. */
final class TurnLimit {
    /** Far more than any reaction needs. */
    private static final int MAX_TURNS = 50_000;

    /**
     * After this many turns while a thread is parked or a sync is held, the strands are retrying until that ends. They
     * then count as idle, like a single strand in a busy wait.
     */
    private static final int MAX_TURNS_WHILE_HELD = 2_000;

    /** How many turns such strands get for each later input. They take them in order, so the input is still handled. */
    private static final int TURNS_PER_RETRY = 200;

    /** After this many context switches that each log a stack trace, the threads are retrying without backoff. */
    private static final int MAX_FLOODING_TURNS = 5_000;

    /** The size of a stack trace of about ten frames. A thread normally logs far less before it blocks. */
    private static final int STACK_TRACE_BYTES = 1_000;

    /** Strands that exceed their turns get this many jumps of the clock, in case they are polling for a timeout. */
    private static final int JUMPS = 20;

    private static final Duration JUMP = Duration.ofSeconds(30);

    private int limit = MAX_TURNS;
    private int turns;
    private boolean flooding;

    /** Whether the last reaction was cut short; see {@link #MAX_TURNS_WHILE_HELD}. */
    private boolean retrying;

    /** Runs the strands of a process for as long as {@link #allowsTurn} does. */
    interface Reaction {
        void run(Duration clockJump) throws IOException;
    }

    /**
     * Runs a reaction to its end.
     *
     * @throws BusyLoopException if it floods the log, or does not end while the clock advances by ten minutes
     * @throws IOException if it ends only because the clock has advanced
     */
    void complete(Reaction reaction) throws IOException {
        if (endsWithin(MAX_TURNS, reaction, Duration.ZERO)) {
            return;
        }
        String loop = "its threads woke each other " + Formats.count(turns, "time") + " for one input";
        if (flooding) {
            throw new BusyLoopException(loop + ", and logged over 1 KB each time");
        }
        for (int jump = 0; jump < JUMPS; jump++) {
            if (endsWithin(MAX_TURNS / JUMPS, reaction, JUMP)) {
                throw new IOException(loop + ", but stopped once its clock was advanced");
            }
        }
        throw new BusyLoopException(loop + ", and did not stop while its clock advanced by "
                + JUMP.multipliedBy(JUMPS).toMinutes() + " minutes");
    }

    private boolean endsWithin(int maxTurns, Reaction reaction, Duration clockJump) throws IOException {
        limit = maxTurns;
        turns = 0;
        flooding = false;
        reaction.run(clockJump);
        return turns < limit && !flooding;
    }

    /**
     * Counts a turn, and returns whether the reaction may go on.
     *
     * @param held whether the schedule keeps a strand from continuing
     * @param loggedBytes how much the process has logged in this reaction
     */
    boolean allowsTurn(BooleanSupplier held, int loggedBytes) {
        if (++turns > (retrying ? TURNS_PER_RETRY : MAX_TURNS_WHILE_HELD) && held.getAsBoolean()) {
            retrying = true;
            return false;
        }
        flooding = turns >= MAX_FLOODING_TURNS && loggedBytes / turns > STACK_TRACE_BYTES;
        return turns < limit && !flooding;
    }

    /** Notes that no strand can continue. */
    void idle() {
        retrying = false;
    }
}
