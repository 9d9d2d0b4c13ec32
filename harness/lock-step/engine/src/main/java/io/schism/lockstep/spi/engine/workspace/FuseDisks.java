package io.schism.lockstep.spi.engine.workspace;

import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.file.Owned;
import io.schism.linux.spi.disk.NodeDisks;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.lockstep.spi.step.SteppedProcess;
import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.DiskControl.Subscription;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Mounted disks, for native processes and for Java nodes with native storage. */
final class FuseDisks implements Disks {
    private static final Interest SYNCS =
            new Interest(Set.of(FileOperation.Kind.SYNC), Set.of(FileOperation.Phase.BEFORE));
    private static final Interest OTHERS = new Interest(
            EnumSet.complementOf(EnumSet.of(FileOperation.Kind.SYNC, FileOperation.Kind.READ)), SYNCS.phases());
    private static final Interest READS = new Interest(Set.of(FileOperation.Kind.READ), SYNCS.phases());

    /** The other operations also come from background threads, whose timing varies between runs. */
    private static final Interest COMPARED =
            new Interest(Set.of(FileOperation.Kind.RENAME, FileOperation.Kind.SYNC_DIRECTORY), SYNCS.phases());

    private final NodeDisks disks;
    private final Tappable.Journal journal;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final Set<Node> watched = new HashSet<>();
    private final Map<Node, SteppedProcess> processes = new ConcurrentHashMap<>();
    private Optional<Subscription> reads = Optional.empty();

    FuseDisks(NodeDisks disks, Pattern logFiles) throws IOException {
        this.disks = disks;
        journal = disks.journal(logFiles);
    }

    @Override
    public Path data(Node node) {
        return disks.data(node).orElseThrow();
    }

    @Override
    public void attach(DiskTap tap, ControlledProcess process, BooleanSupplier restarting) {
        if (process instanceof ControlledProcess.Native program
                && processes.put(tap.node(), program.process()) == null) {
            subscriptions.add(disks.listen(
                    tap.node(),
                    SYNCS,
                    sync -> refuses(tap, sync) ? Decision.FAIL : tap.gate().on(sync)));
            subscriptions.add(disks.listen(tap.node(), COMPARED, operation -> {
                tap.files().add(operation);
                return Decision.PROCEED;
            }));
        }
        // Only on demand, because the kernel splits the writes to an uncached file differently, which renumbers them.
        if (tap.trigger().awaitsRead()) {
            endStart();
            reads = Optional.of(consultTrigger(tap, READS));
        }
    }

    @Override
    public void endStart() {
        reads.ifPresent(Subscription::close);
        reads = Optional.empty();
    }

    @Override
    public void watch(DiskTap tap) {
        if (watched.add(tap.node())) {
            subscriptions.add(consultTrigger(tap, OTHERS));
        }
    }

    private Subscription consultTrigger(DiskTap tap, Interest interest) {
        return disks.listen(
                tap.node(), interest, operation -> refuses(tap, operation) ? Decision.FAIL : Decision.PROCEED);
    }

    /** At a crash, the signal is pending before the system call returns, so the node never sees it fail. */
    private boolean refuses(DiskTap tap, FileOperation operation) {
        FileTrigger.Fate fate = tap.trigger().decide(operation);
        if (fate == FileTrigger.Fate.CRASH) {
            Objects.requireNonNull(processes.get(tap.node())).signalKill();
        }
        return fate != FileTrigger.Fate.PROCEED;
    }

    @Override
    public void readJournal(Tappable.Journal.Handler handler) throws IOException {
        if (!journal.readTo(journal.position(), handler)) {
            throw new IOException("a node wrote more in one step than the journal of its disk holds");
        }
    }

    @Override
    public Loss losePower(Node node, PowerCut cut) {
        return disks.losePower(node, cut);
    }

    @Override
    public void clear(List<Node> nodes) throws IOException {
        endStart();
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
        processes.clear();
        watched.clear();
        for (Node node : nodes) {
            var _ = Owned.temporary(data(node)).clear();
            disks.commit(node);
        }
        var _ = journal.readTo(journal.position(), (age, operation) -> {});
    }

    @Override
    public void close() {
        disks.close();
    }
}
