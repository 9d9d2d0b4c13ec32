package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.error.RaftError;
import io.schism.api.application.CommittedEntry;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Iterates over consecutive commands like SOFAJRaft's {@code IteratorWrapper}, which needs a node. Not thread-safe. */
final class StandaloneIterator implements Iterator {
    private final Deque<LogEntry> remaining = new ArrayDeque<>();
    private final Map<Long, Proposal> proposals;
    private final JraftSnapshots snapshots;
    private long index;

    StandaloneIterator(List<CommittedEntry> commands, Map<Long, Proposal> proposals, JraftSnapshots snapshots) {
        this.proposals = proposals;
        this.snapshots = snapshots;
        index = commands.get(0).index();
        for (CommittedEntry command : commands) {
            LogEntry entry = new LogEntry();
            entry.setId(new LogId(command.index(), command.term()));
            entry.setData(ByteBuffer.wrap(command.data().orElseThrow().bytes()));
            remaining.add(entry);
        }
    }

    @Override
    public boolean hasNext() {
        return !remaining.isEmpty();
    }

    @Override
    public @Nullable ByteBuffer next() {
        if (!hasNext()) {
            return null;
        }
        index++;
        return remaining.remove().getData();
    }

    @Override
    public @Nullable ByteBuffer getData() {
        return hasNext() ? remaining.element().getData() : null;
    }

    @Override
    public long getIndex() {
        return index;
    }

    @Override
    public long getTerm() {
        requireEntry("getTerm()");
        return remaining.element().getId().getTerm();
    }

    @Override
    public @Nullable Closure done() {
        if (!proposals.isEmpty()) {
            requireEntry("done()");
        }
        return proposals.get(index);
    }

    private void requireEntry(String call) {
        if (!hasNext()) {
            throw JraftRule.ITERATOR_PAST_END.violation("onApply called " + call + " after the last entry");
        }
    }

    @Override
    public void setAutoCommitPerLog(boolean enabled) {
        // This only limits a rollback, and wakes up reads earlier.
    }

    @Override
    public boolean commit() {
        return hasNext();
    }

    @Override
    public void commitAndSnapshotSync(@Nullable Closure done) {
        Closure listener = done == null ? status -> {} : done;
        if (commit()) {
            snapshots.save(remaining.element().getId(), listener);
        } else {
            listener.run(new Status(RaftError.ECANCELED, "there is no entry to commit"));
        }
    }

    @Override
    public void setErrorAndRollback(long entries, Status status) {
        remaining.clear();
    }
}
