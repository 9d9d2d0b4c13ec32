package io.schism.docker.internal;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NameCache;
import io.schism.nemesis.control.Node;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Finds out whether a node runs a JVM, and how long that caches lookups. Reads each node once. Thread-safe. */
final class ContainerCaches implements NameCache.Source {
    private final ContainerProcesses processes;
    private final Tracers tracers;
    private final Map<Node, NameCache> known = new ConcurrentHashMap<>();

    ContainerCaches(ContainerProcesses processes, Tracers tracers) {
        this.processes = processes;
        this.tracers = tracers;
    }

    /** Call this first while the node serves, because a start script may not have launched its JVM before. */
    @Override
    public NameCache of(Node node) {
        NameCache cache = known.get(node);
        if (cache != null) {
            return cache;
        }
        try {
            return processes
                    .pid(node)
                    .map(pid -> read(command -> tracers.run(node, pid, command), found -> known.put(node, found)))
                    .orElse(NameCache.NONE);
        } catch (FaultException unreadable) {
            return NameCache.NONE;
        }
    }

    /**
     * Allows for a cache only if a JVM was seen, and assumes the JDK's if its settings cannot be read.
     *
     * @param onRead receives the result if all was read, so that it need not be read again
     */
    static NameCache read(UnaryOperator<String> shell, Consumer<NameCache> onRead) {
        String jvm = "";
        try {
            jvm = shell.apply("jvm_pid");
            NameCache cache = jvm.isEmpty() ? NameCache.NONE : ofJvm(jvm, shell);
            onRead.accept(cache);
            return cache;
        } catch (FaultException unreadable) {
            return jvm.isEmpty() ? NameCache.NONE : JvmNameCache.DEFAULT;
        }
    }

    private static NameCache ofJvm(String jvm, UnaryOperator<String> shell) {
        UnaryOperator<String> proc =
                file -> decode(shell.apply("base64 -w0 /proc/" + jvm + "/" + file + " 2>/dev/null || true"));
        return JvmNameCache.of(
                List.of(proc.apply("cmdline").split("\0")),
                List.of(proc.apply("environ").split("\0")),
                proc.apply("maps")
                        .lines()
                        .filter(line -> line.endsWith("/libjvm.so"))
                        .map(line -> line.substring(line.indexOf('/')))
                        .findFirst(),
                file -> Optional.of(decode(shell.apply("read_file " + jvm + " " + word(file))))
                        .filter(text -> !text.isEmpty()));
    }

    /** Returns a word of the shell for any text. */
    private static String word(String text) {
        return "\"$(base64 -d <<<" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + ")\"";
    }

    private static String decode(String base64) {
        return new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8);
    }
}
