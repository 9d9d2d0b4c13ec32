package org.apache.ratis.server.impl;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** A replicated list. A write appends a value, and a read returns all values. */
final class ListStateMachine extends BaseStateMachine {
    private final List<String> values = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

    List<String> values() {
        return List.copyOf(values);
    }

    /** Blocks every subsequent fsync of the server's log. */
    void hangDisk() {
        disk = new CompletableFuture<>();
    }

    void freeDisk() {
        disk.complete(null);
    }

    /** Returns the future that the log worker awaits before it syncs the log. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        return disk;
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.valueOf(values.toString()));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        updateLastAppliedTermIndex(TermIndex.valueOf(entry));
        values.add(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
        return CompletableFuture.completedFuture(Message.valueOf("at index " + entry.getIndex()));
    }
}
