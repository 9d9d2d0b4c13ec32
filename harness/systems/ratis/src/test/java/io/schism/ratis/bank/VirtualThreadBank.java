package io.schism.ratis.bank;

import io.schism.api.application.Application;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;

/**
 * A bank that runs each command and each query on a virtual thread. Its seeded bug lets a command overtake a slower one.
 * Thread-safe.
 */
public final class VirtualThreadBank extends Bank {
    /** How long it takes to open an account. */
    private static final Duration CREDIT_CHECK = Duration.ofMillis(1);

    private final ExecutorService queries = Executors.newVirtualThreadPerTaskExecutor();
    private final boolean commandsOvertake;
    private volatile Thread lastCommand = Thread.startVirtualThread(() -> {});

    private VirtualThreadBank(boolean commandsOvertake) {
        super(Bug.NONE);
        this.commandsOvertake = commandsOvertake;
    }

    public static Application<Bank> application(boolean commandsOvertake) {
        return application(_ -> new VirtualThreadBank(commandsOvertake));
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        updateLastAppliedTermIndex(TermIndex.valueOf(transaction.getLogEntry()));
        boolean opens = transaction
                .getStateMachineLogEntry()
                .getLogData()
                .toStringUtf8()
                .startsWith("open");
        Thread previous = lastCommand;
        CompletableFuture<Message> response = new CompletableFuture<>();
        lastCommand = Thread.ofVirtual().name("command").start(() -> {
            try {
                if (!commandsOvertake) {
                    awaitEnd(previous);
                }
                Thread.sleep(opens ? CREDIT_CHECK : Duration.ZERO);
                response.complete(super.applyTransaction(transaction).join());
            } catch (InterruptedException e) {
                response.completeExceptionally(e);
            }
            awaitEnd(previous);
        });
        return response;
    }

    private static void awaitEnd(Thread command) {
        boolean interrupted = false;
        while (command.isAlive()) {
            try {
                var _ = command.join(Duration.ofSeconds(1));
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ignores the superclass, which reports each command again when it has run. */
    @Override
    protected boolean updateLastAppliedTermIndex(long term, long index) {
        return index > getLastAppliedTermIndex().getIndex() && super.updateLastAppliedTermIndex(term, index);
    }

    @Override
    public CompletableFuture<Message> query(Message account) {
        Thread previous = lastCommand;
        return CompletableFuture.runAsync(() -> awaitEnd(previous), queries).thenCompose(_ -> super.query(account));
    }

    @Override
    public long takeSnapshot() throws IOException {
        awaitEnd(lastCommand);
        return super.takeSnapshot();
    }

    @Override
    public void reinitialize() throws IOException {
        awaitEnd(lastCommand);
        super.reinitialize();
    }

    @Override
    public void close() {
        queries.close();
    }
}
