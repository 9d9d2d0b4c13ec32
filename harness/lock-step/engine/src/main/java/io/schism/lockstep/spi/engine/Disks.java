package io.schism.lockstep.spi.engine;

import io.schism.api.spi.tap.Tappable;
import io.schism.linux.spi.disk.PowerCut;
import io.schism.nemesis.control.DiskControl.Loss;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The disks of a {@link Workspace}, which show writes and syncs and can lose power. Not thread-safe. */
sealed interface Disks extends AutoCloseable permits FuseDisks, JavaDisks {
    /** Returns a node's data directory, which is empty or missing before its first start. */
    Path data(Node node);

    /** Connects the new process of a node, before it runs. */
    void attach(SteppedNode node);

    /** Ends the part of a process's life in which its reads reach the trigger. */
    default void endStart() {}

    /** Passes a node's file operations to its trigger for the rest of the episode. Idempotent. */
    void watch(SteppedNode node);

    /** Passes on the writes and syncs of log files since the last call. */
    void readJournal(Tappable.Journal.Handler handler) throws IOException;

    /** See {@link io.schism.linux.spi.disk.NodeDisks#losePower}. */
    Loss losePower(Node node, PowerCut cut) throws IOException;

    /** Removes all that the stopped nodes of an episode have left. */
    void clear(List<Node> nodes) throws IOException;

    @Override
    default void close() {}
}
