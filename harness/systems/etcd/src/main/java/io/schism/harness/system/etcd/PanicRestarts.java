package io.schism.harness.system.etcd;

import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.Formats;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.ViolationCollector;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.harness.environment.NodeConfig;
import io.schism.nemesis.DaemonThread;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Restarts a local node whose Go program has panicked, as a service manager would, and reports the panic as a
 * violation. Otherwise one crash would hide everything that the rest of the run can find. A panic of a node whose
 * disk was faulty during the run is only noted, because stopping is a correct response to that. Thread-safe.
 */
final class PanicRestarts {
    static final String ANOMALY = "server-panicked";

    /** The name of the detail of the violation that holds the first line of the panic. */
    static final String PANIC = "panic";

    private static final String NAME = "crashes";
    private static final String PREFIX = "panic: ";
    private static final Set<String> DISK_FAULTS = Set.of("disk", "corrupt-file");
    private static final int MAX_RESTARTS = 100;
    private static final int MAX_QUOTE_LENGTH = 200;

    private final List<Panic> panics = new CopyOnWriteArrayList<>();
    private volatile @Nullable ProcessControl processes;

    record Panic(Node node, String line) {}

    /**
     * Starts to watch for panics. One before the cluster is ready is a failure to start, and is left to the harness.
     */
    void enable(ProcessControl control) {
        processes = control;
    }

    /** Returns a {@link LaunchSpec#stdioHandler} that copies the node's output to its log. */
    Consumer<Process> handler(NodeConfig node) {
        Path log = Path.of(node.logDirectory(), "output.log");
        return process -> {
            var unusedOutput = DaemonThread.start("schism-stdout", () -> copy(process.getInputStream(), log));
            var unusedErrors = DaemonThread.start(
                    "schism-stderr",
                    () -> copy(process.getErrorStream(), log)
                            .ifPresent(line -> restart(process, new Panic(node.node(), line))));
        };
    }

    /** Appends a stream to a file, and returns the first line of a panic if there was one. */
    private static Optional<String> copy(InputStream stream, Path log) {
        String panic = null;
        try (BufferedReader reader = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8));
                OutputStream file = Files.newOutputStream(log, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (String line = reader.readLine(); line != null; line = reader.readLine()) {
                file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                if (panic == null && line.startsWith(PREFIX)) {
                    panic = line.substring(PREFIX.length(), Math.min(line.length(), MAX_QUOTE_LENGTH));
                }
            }
        } catch (IOException e) {
            // The process was killed, or the run has ended.
        }
        return Optional.ofNullable(panic).map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", " "));
    }

    private void restart(Process process, Panic panic) {
        // A panic exits with 2. A server that only logged such a line was killed by a fault or by the harness.
        if (process.onExit().join().exitValue() != 2) {
            return;
        }
        ProcessControl control = processes;
        if (control == null || panics.size() >= MAX_RESTARTS) {
            return;
        }
        panics.add(panic);
        try {
            control.start(panic.node());
        } catch (FaultException e) {
            // The run has ended, or the harness will report that the node did not recover.
        }
    }

    /** Returns a checker that reports each distinct panic once, or none if there was no panic. */
    List<Checker> checkers() {
        return panics.isEmpty() ? List.of() : List.of(new Report(List.copyOf(panics)));
    }

    record Report(List<Panic> panics) implements IncrementalChecker {
        @Override
        public String name() {
            return NAME;
        }

        @Override
        public IncrementalCheck start(Budget budget, HistoryArchive archive) {
            Set<Object> faultyDisks = new HashSet<>();
            Consumer<Operation> recordFault = operation -> {
                if (!operation.ofClient()
                        && DISK_FAULTS.contains(operation.f())
                        && operation.value() instanceof Map<?, ?> fault
                        && fault.get("targets") instanceof List<?> targets) {
                    faultyDisks.addAll(targets);
                }
            };
            return IncrementalCheck.decidedAtEnd(recordFault, () -> {
                ViolationCollector collector = new ViolationCollector(NAME, budget);
                panics.stream()
                        .distinct()
                        .filter(panic -> !faultyDisks.contains(panic.node().name()))
                        .forEach(panic -> collector.add(
                                ANOMALY,
                                "Server panicked: " + panic.node() + " exited with \"" + panic.line()
                                        + "\" and was restarted, "
                                        + Formats.count(Collections.frequency(panics, panic), "time") + "; see nodes/"
                                        + panic.node() + "/output.log",
                                List.of(),
                                Map.of(PANIC, panic.line())));
                return collector.result(
                        Map.of(),
                        null,
                        "only nodes with a disk fault panicked, " + Formats.count(panics.size(), "time")
                                + "; see their output.log");
            });
        }
    }
}
