package io.schism.lockstep.spi.engine.workspace;

import io.schism.api.spi.tap.Tappable;
import io.schism.linux.spi.disk.InProcessDisk;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.process.VirtualProcess;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Disks inside the JVM, for embedded nodes. */
final class JavaDisks implements Disks {
    private final Path root;
    private final Pattern logFiles;
    private final Map<Node, InProcessDisk> disks = new HashMap<>();
    private final Map<Node, VirtualProcess> processes = new HashMap<>();
    private final Queue<FileOperation> journal = new ArrayDeque<>();
    private volatile Optional<String> bypassedBy = Optional.empty();

    JavaDisks(Path root, Pattern logFiles) {
        this.root = root;
        this.logFiles = logFiles;
    }

    @Override
    public Path data(Node node) {
        return root.resolve(node.name());
    }

    @Override
    public void attach(DiskTap tap, ControlledProcess process, BooleanSupplier restarting) {
        if (process instanceof VirtualProcess virtual) {
            processes.put(tap.node(), virtual);
            virtual.mount(disks.computeIfAbsent(
                    tap.node(),
                    name -> new InProcessDisk(name, data(name), operation -> observe(tap, restarting, operation))));
        }
    }

    private Decision observe(DiskTap tap, BooleanSupplier restarting, FileOperation operation) {
        if (operation.kind() == FileOperation.Kind.READ && !restarting.getAsBoolean()) {
            // It may come from one of Schism's own checks, which run inside the node.
            return Decision.PROCEED;
        } else if (operation.phase() == FileOperation.Phase.BEFORE) {
            tap.files().add(operation);
            FileTrigger.Fate fate = tap.trigger().decide(operation);
            if (fate == FileTrigger.Fate.CRASH) {
                Objects.requireNonNull(processes.get(tap.node())).exit(KILLED);
            }
            return fate == FileTrigger.Fate.FAIL ? Decision.FAIL : Decision.PROCEED;
        } else if ((operation.kind() == FileOperation.Kind.WRITE || operation.kind() == FileOperation.Kind.SYNC)
                && logFiles.matcher(operation.path()).matches()) {
            journal.add(operation);
        }
        return Decision.PROCEED;
    }

    /** Does nothing, because every operation is observed anyway. */
    @Override
    public void watch(DiskTap tap) {}

    @Override
    public void readJournal(Tappable.Journal.Handler handler) throws IOException {
        while (!journal.isEmpty()) {
            handler.accept(0, journal.remove());
        }
    }

    @Override
    public Loss losePower(Node node, PowerCut cut) throws IOException {
        InProcessDisk disk = Objects.requireNonNull(disks.get(node));
        Loss loss = disk.losePower(cut);
        if (bypassedBy.isEmpty()) {
            bypassedBy = disk.bypassedBy();
        }
        return loss;
    }

    /** Returns a file that a power failure had to keep; see {@link InProcessDisk#bypassedBy}. Thread-safe. */
    Optional<String> bypassedBy() {
        return bypassedBy;
    }

    /** Keeps the data directories, which the workspace removes with the episode's directory. */
    @Override
    public void clear(List<Node> nodes) throws IOException {
        for (InProcessDisk disk : disks.values()) {
            disk.close();
        }
        disks.clear();
        processes.clear();
        journal.clear();
    }
}
