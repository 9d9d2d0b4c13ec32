package io.schism.api.system;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * Describes the members of one cluster, and decodes the files in which they store their log, term and vote. Not
 * thread-safe.
 */
public interface RaftDecoder {
    /** Matches no path. */
    Pattern NO_FILES = Pattern.compile("(?!)");

    /** Returns how the members form quorums and change the voters. */
    Quorums quorums();

    /** Returns the name of the member that last ran on a node. Each initial member is named after its node. */
    default String member(Node node) {
        return node.name();
    }

    /**
     * Matches the paths, relative to the data directory, that hold log entries, terms or votes. None by default, so
     * that the rules about syncs are not checked.
     */
    default Pattern files() {
        return NO_FILES;
    }

    /** Returns a decoder for what one process writes to one of the {@link #files}. */
    default FileDecoder file(Node node, String path, FileContent content) {
        return (offset, bytes) -> {};
    }

    /** Decodes the writes to one file. */
    interface FileDecoder {
        /** Decodes a write at a byte offset. A record may span consecutive writes. */
        void write(long offset, byte[] bytes) throws IOException;
    }

    /** Receives the records of a file as soon as they are complete. */
    interface FileContent {
        /** Receives a log entry, which replaces those from its index on. */
        void entry(LogEntry entry);

        /** Receives the term and vote. */
        void state(HardState state);

        /** Receives the index of a snapshot. */
        void snapshot(long index);
    }
}
