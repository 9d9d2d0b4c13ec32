package io.schism.lockstep.spi.engine.workspace;

import io.schism.api.spi.tap.Tappable;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.lockstep.spi.process.ControlledProcess;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The disks of a {@link Workspace}, which show writes and syncs and can lose power. Not thread-safe. */
public sealed interface Disks extends AutoCloseable permits FuseDisks, JavaDisks {
    /** The exit status after {@code SIGKILL}, and so at a crash point. */
    int KILLED = 128 + 9;

    /** Returns a node's data directory, which is empty or missing before its first start. */
    Path data(Node node);

    /**
     * Connects the new process of a node, before it runs.
     *
     * @param restarting whether the node is starting, and has run before
     */
    void attach(DiskTap tap, ControlledProcess process, BooleanSupplier restarting);

    /** Ends the part of a process's life in which its reads reach the trigger. */
    default void endStart() {}

    /** Passes a node's file operations to its trigger for the rest of the episode. Idempotent. */
    void watch(DiskTap tap);

    /** Passes on the writes and syncs of log files since the last call. */
    void readJournal(Tappable.Journal.Handler handler) throws IOException;

    /** See {@link io.schism.linux.spi.disk.NodeDisks#losePower}. */
    Loss losePower(Node node, PowerCut cut) throws IOException;

    /** Removes all that the stopped nodes of an episode have left. */
    void clear(List<Node> nodes) throws IOException;

    @Override
    default void close() {}
}
