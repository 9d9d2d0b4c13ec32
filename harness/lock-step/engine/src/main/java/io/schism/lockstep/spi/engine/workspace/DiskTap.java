package io.schism.lockstep.spi.engine.workspace;

import io.schism.nemesis.control.Node;
import java.util.regex.Pattern;

/** Where a disk passes the file operations of one node. Thread-safe. */
public record DiskTap(Node node, SyncGate gate, FileTrigger trigger, FileActivity files) {
    /** Creates a tap that holds the syncs of the given files. */
    public DiskTap(Node node, Pattern logFiles) {
        this(node, new SyncGate(logFiles), new FileTrigger(), new FileActivity());
    }
}
