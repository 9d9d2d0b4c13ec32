package io.schism.statemachine;

import io.schism.checkers.raft.Quorums;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft trace of a real-time run, to which a node appends its messages so that Schism checks the rules of Raft. All
 * nodes share the file and write each event before they act, so the events are in causal order. It stays open until the
 * node ends. Thread-safe.
 */
public final class SharedRaftTrace {
    private static final long MAX_BYTES = 256 << 20;

    private final @Nullable File file;
    private final OutputStream out;
    private boolean ended;

    SharedRaftTrace(@Nullable String path) throws IOException {
        file = path == null ? null : new File(path);
        out = file == null ? OutputStream.nullOutputStream() : new FileOutputStream(file, true);
    }

    /**
     * Opens the file that {@code SCHISM_RAFT_TRACE} names, and records the start of this node. Without that variable,
     * nothing is recorded.
     *
     * @param member this node, named as in its messages
     * @param voters the voters that the cluster started with
     */
    public static SharedRaftTrace open(String member, List<String> voters, Quorums quorums) throws IOException {
        SharedRaftTrace trace = new SharedRaftTrace(System.getenv("SCHISM_RAFT_TRACE"));
        trace.write(new RaftEvent.Bootstrapped(0, 0, voters, quorums));
        trace.write(new RaftEvent.Started(0, member));
        return trace;
    }

    /**
     * Records a message. Call this before it leaves the node.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    public void sending(RaftMessage message) {
        write(new RaftEvent.Sent(0, message, 0));
    }

    /**
     * Records a message. Call this before the library handles it.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    public void delivering(RaftMessage message) {
        write(new RaftEvent.Delivered(0, message, 0));
    }

    /** Writes a line with one system call, so that the lines of different nodes do not mix. */
    private synchronized void write(RaftEvent event) {
        if (file == null || ended) {
            return;
        }
        ended = file.length() > MAX_BYTES;
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            try (RaftTraceWriter writer = new RaftTraceWriter(line)) {
                writer.write(ended ? new RaftEvent.Gap(0, "the trace reached its size limit") : event);
            }
            line.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
