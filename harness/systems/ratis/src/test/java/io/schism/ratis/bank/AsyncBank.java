package io.schism.ratis.bank;

import io.schism.api.application.Application;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;

/** A bank that applies commands on a thread of its own. Its seeded bug lets queries overtake them. Thread-safe. */
public final class AsyncBank extends Bank {
    private final ExecutorService applier = Executors.newSingleThreadExecutor();
    private final boolean queriesOvertake;

    private AsyncBank(boolean queriesOvertake) {
        super(Bug.NONE);
        this.queriesOvertake = queriesOvertake;
    }

    public static Application<Bank> application(boolean queriesOvertake) {
        return application(directory -> new AsyncBank(queriesOvertake));
    }

    private CompletableFuture<Message> inOrder(Supplier<CompletableFuture<Message>> task) {
        return CompletableFuture.supplyAsync(task, applier).thenCompose(response -> response);
    }

    private void drain() {
        CompletableFuture.runAsync(() -> {}, applier).join();
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
        return inOrder(() -> super.applyTransaction(transaction));
    }

    /** Ignores the superclass, which reports each command again when it has run. */
    @Override
    protected boolean updateLastAppliedTermIndex(long term, long index) {
        return index > getLastAppliedTermIndex().getIndex() && super.updateLastAppliedTermIndex(term, index);
    }

    @Override
    public CompletableFuture<Message> query(Message account) {
        return queriesOvertake ? super.query(account) : inOrder(() -> super.query(account));
    }

    @Override
    public long takeSnapshot() throws IOException {
        drain();
        return super.takeSnapshot();
    }

    @Override
    public void reinitialize() throws IOException {
        drain();
        super.reinitialize();
    }

    @Override
    public void close() {
        applier.shutdown();
    }
}
