package io.schism.api.spi.process;

import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link io.schism.nemesis.control.ProcessControl#takeExits} for an environment, which reports each start
 * and stop while it holds the node's lock. An exit is therefore recorded before a restart can hide it. Thread-safe.
 */
public final class ExitWatch {
    /** The number of log lines to keep. After a fatal error, Go prints the stack of every goroutine. */
    public static final int LOG_LINES = 20_000;

    private static final int LOG_BYTES = 2_000_000;

    private final BiConsumer<Node, Runnable> withNodeLock;
    private final Function<Node, Optional<Termination>> inspect;

    /** The start time of each process that should be running. */
    private final Map<Node, Long> running = new ConcurrentHashMap<>();

    private final Queue<ProcessExit> exits = new ConcurrentLinkedQueue<>();

    /** How a process ended; the components are those of {@link ProcessExit}. */
    public record Termination(@Nullable Integer status, boolean oomKilled, List<String> log) {}

    /**
     * Creates a watch without processes.
     *
     * @param withNodeLock runs an action while no other thread can start or stop the node
     * @param inspect returns how the node's latest process ended, or empty if it is alive
     */
    public ExitWatch(BiConsumer<Node, Runnable> withNodeLock, Function<Node, Optional<Termination>> inspect) {
        this.withNodeLock = withNodeLock;
        this.inspect = inspect;
    }

    /** Watches the process that was just started. */
    public void watch(Node node) {
        running.put(node, System.nanoTime());
    }

    /** Stops watching a process that is about to be stopped or replaced. Records its exit if it is already dead. */
    public void release(Node node) {
        check(node);
        running.remove(node);
    }

    /** Inspects all watched processes, and returns the exits since the previous call. */
    public List<ProcessExit> take() {
        running.keySet().forEach(node -> withNodeLock.accept(node, () -> check(node)));
        List<ProcessExit> taken = new ArrayList<>();
        for (ProcessExit exit = exits.poll(); exit != null; exit = exits.poll()) {
            taken.add(exit);
        }
        return taken;
    }

    private void check(Node node) {
        Long startedAt = running.get(node);
        if (startedAt != null) {
            inspect.apply(node).ifPresent(end -> {
                running.remove(node);
                exits.add(new ProcessExit(node, "", startedAt, System.nanoTime(), end.status, end.oomKilled, end.log));
            });
        }
    }

    /** Returns the lines between two byte offsets of a log, at most the last 2 MB; empty if it cannot be read. */
    public static List<String> readLog(Path file, long from, long to) {
        long start = Math.max(from, to - LOG_BYTES);
        try (FileInputStream in = new FileInputStream(file.toFile())) {
            in.skipNBytes(start);
            return new String(in.readNBytes((int) Math.max(0, to - start)), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
