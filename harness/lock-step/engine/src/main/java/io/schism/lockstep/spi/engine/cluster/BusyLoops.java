package io.schism.lockstep.spi.engine.cluster;

import io.schism.api.spi.process.CrashReport;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.lockstep.spi.step.BusyLoopException;
import io.schism.lockstep.spi.step.SteppedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Bounds a node's reaction to one input, and reports a node that never stops computing. Not thread-safe.
 *
 * <p>The CPU limit is a multiple of what the first start of the episode took, so it grows on a slow machine and for an
 * instrumented build.
 *
 * @see SteppedProcess#limitCpuTime
 */
public final class BusyLoops {
    private static final String SIGNATURE = "busy loop";

    /** The anomaly of a node that never stops computing. */
    public static final Anomaly ANOMALY = SystemFailure.NO_PROGRESS.anomaly(SIGNATURE);

    /** The CPU limit as a multiple of the first start, which is among the most expensive reactions of a node. */
    private static final int STARTS_PER_INPUT = 20;

    private static final Duration MIN_LIMIT = Duration.ofSeconds(3);

    /** The CPU limit until a start has been measured. It is generous, since the machine's speed is not known yet. */
    private static final Duration FIRST_START_LIMIT = Duration.ofSeconds(10);

    /** Far more syncs and requests to its peers than a node makes in response to one input. */
    private static final int MAX_WAITS_PER_INPUT = 10_000;

    private static final Pattern BUSY_GOROUTINE = Pattern.compile("goroutine [1-9].*\\[(running|runnable)[],].*");
    private static final Pattern ADDRESSES = Pattern.compile(" \\+0x.*");
    private static final int MAX_STACK_LINES = 30;

    private final EpisodeLog log;
    private Optional<Duration> limit = Optional.empty();

    BusyLoops(EpisodeLog log) {
        this.log = log;
    }

    /** Sets the CPU limit of a process, beyond which it is examined for a busy loop. */
    void watch(SteppedProcess process) {
        process.limitCpuTime(limit.orElse(FIRST_START_LIMIT));
    }

    /** Derives the limit from a node that has completed its start, unless there already is one. */
    void calibrate(SteppedNode node) {
        if (limit.isEmpty() && node.process() instanceof ControlledProcess.Native program) {
            Duration start = program.process().cpuTime();
            limit = Optional.of(Collections.max(List.of(MIN_LIMIT, start.multipliedBy(STARTS_PER_INPUT))));
            watch(program.process());
        }
    }

    /**
     * Waits until a node is idle.
     *
     * @param waits how often it has been awaited since its input, including this call
     * @throws BusyLoopException if the node never stops computing; see {@link #record}
     */
    static void awaitIdle(SteppedNode node, ControlledProcess process, int waits) throws IOException {
        if (waits > MAX_WAITS_PER_INPUT) {
            throw cannotStep(node, new IOException("it kept syncing or sending after a single input"));
        }
        try {
            process.awaitIdle();
        } catch (IOException e) {
            throw e instanceof BusyLoopException ? e : cannotStep(node, e);
        }
    }

    private static IOException cannotStep(SteppedNode node, IOException cause) {
        return new IOException("cannot step " + node.name() + ": " + cause.getMessage(), cause);
    }

    /** What a busy node has shown: the stacks of its Java threads, or a traceback from an offset in its log on. */
    record Dump(List<String> threads, long offset) {}

    /**
     * Makes a busy node show its stacks. Kill it next, and then call {@link #record}.
     *
     * @throws IOException if the node has had an I/O error, after which it may stall
     */
    static Dump dump(SteppedNode node, BusyLoopException loop) throws IOException {
        if (node.impaired()) {
            throw cannotStep(node, loop);
        }
        long offset = node.output().size();
        if (node.process() instanceof ControlledProcess.Native program) {
            program.process().quit();
        }
        return new Dump(node.process() instanceof VirtualProcess embedded ? embedded.busyThreads() : List.of(), offset);
    }

    /** Records the failure of a node, with the stacks of its busy threads if they are known. */
    void record(SteppedNode node, BusyLoopException loop, Dump dump) throws IOException {
        log.reacted("spins");
        log.fail(
                SystemFailure.NO_PROGRESS,
                SIGNATURE,
                node.name(),
                node.name() + " is in a busy loop: " + loop.getMessage(),
                dump.threads().isEmpty()
                        ? busyGoroutineIn(node.output().ofRunSince(dump.offset()))
                        : dump.threads().stream()
                                .limit(MAX_STACK_LINES)
                                .map(CrashReport::printable)
                                .toList());
    }

    /** Returns the first stack in Go's traceback that is not waiting; empty if there is none. */
    static List<String> busyGoroutineIn(String traceback) {
        return traceback
                .lines()
                .dropWhile(line -> !BUSY_GOROUTINE.matcher(line).matches())
                .takeWhile(line -> !line.isBlank())
                .limit(MAX_STACK_LINES)
                .map(line -> ADDRESSES.matcher(line).replaceFirst("").replace("\t", "    "))
                .map(CrashReport::printable)
                .toList();
    }
}
