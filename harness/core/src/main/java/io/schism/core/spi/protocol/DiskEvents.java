package io.schism.core.spi.protocol;

import io.schism.api.system.RaftDecoder;
import io.schism.api.system.RaftDecoder.FileContent;
import io.schism.api.system.RaftDecoder.FileDecoder;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftEvent.HardState;
import io.schism.checkers.raft.RaftEvent.Synced;
import io.schism.checkers.raft.RaftEvent.Written;
import io.schism.checkers.raft.RaftMessage.LogEntry;
import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns the writes and syncs in a disk journal into Raft events, with the system's decoders. Not thread-safe. */
public final class DiskEvents {
    private static final int MAX_FILES_PER_NODE = 1024;

    private final Map<Node, Map<Long, FileDecoder>> files = new HashMap<>();
    private final WriteContent content = new WriteContent();

    /** Forgets the incomplete records of a node's previous process. */
    public void restarted(Node node) {
        files.remove(node);
    }

    /**
     * Returns the event of a completed write or sync, or empty if a write completes no record.
     *
     * @throws IOException if the bytes cannot be decoded
     */
    public Optional<RaftEvent> decode(long time, RaftDecoder decoder, FileOperation operation) throws IOException {
        Node node = operation.node();
        if (operation.kind() == FileOperation.Kind.SYNC) {
            return Optional.of(new Synced(time, decoder.member(node), operation.file()));
        }
        byte[] bytes = new byte[operation.data().remaining()];
        operation.data().duplicate().get(bytes);
        Map<Long, FileDecoder> open = files.computeIfAbsent(node, first -> new LinkedHashMap<>(16, 0.75f, true));
        open.computeIfAbsent(operation.file(), first -> decoder.file(node, operation.path(), content))
                .write(operation.offset(), bytes);
        if (open.size() > MAX_FILES_PER_NODE) {
            open.remove(open.keySet().iterator().next());
        }
        return content.drain(time, decoder.member(node), operation.file());
    }

    /** Collects the records that one write completes. */
    private static final class WriteContent implements FileContent {
        private final List<LogEntry> entries = new ArrayList<>();
        private @Nullable HardState state;
        private long snapshot;

        @Override
        public void entry(LogEntry entry) {
            entries.add(entry);
        }

        @Override
        public void state(HardState written) {
            state = written;
        }

        @Override
        public void snapshot(long index) {
            snapshot = Math.max(snapshot, index);
        }

        Optional<RaftEvent> drain(long time, String member, long file) {
            if (entries.isEmpty() && state == null && snapshot == 0) {
                return Optional.empty();
            }
            Written write = new Written(time, member, file, entries, state, snapshot);
            entries.clear();
            state = null;
            snapshot = 0;
            return Optional.of(write);
        }
    }
}
