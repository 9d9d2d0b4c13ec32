package io.schism.api.application;

import io.schism.api.application.CasePlayer.Depth;
import io.schism.api.application.CasePlayer.Outcome;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Screens cases on several threads, and returns their results in the order of submission. Not thread-safe. */
final class CasePipeline implements AutoCloseable {
    /** The most cases in progress. It does not depend on the machine, because it decides what a seed generates. */
    static final int CAPACITY = 16;

    private final List<CasePlayer> players;
    private final Queue<CasePlayer> idle;
    private final Set<String> excluded;
    private final ExecutorService executor;
    private final Deque<Pending> pending = new ArrayDeque<>();
    private final AtomicBoolean discarding = new AtomicBoolean();
    private boolean parallel;

    /**
     * The result of a case.
     *
     * @param interference why it could not run beside other cases, although it then ran alone
     */
    record Result(TestCase testCase, Outcome outcome, Optional<String> interference) {}

    /** A case, whose outcome is empty if it has to be played when it is taken. */
    private record Pending(TestCase testCase, CompletableFuture<Optional<Outcome>> outcome) {}

    /**
     * Creates an empty pipeline.
     *
     * @param excluded the paths in the state that are not compared; constant from the first submission on
     */
    CasePipeline(int threads, Supplier<CasePlayer> factory, Set<String> excluded) {
        this.excluded = excluded;
        parallel = threads > 1;
        players = Stream.generate(factory).limit(Math.min(threads, CAPACITY)).toList();
        idle = new ConcurrentLinkedQueue<>(players);
        executor = Executors.newFixedThreadPool(players.size(), DaemonThread.named("schism-cases"));
    }

    int size() {
        return pending.size();
    }

    boolean parallel() {
        return parallel;
    }

    void submit(TestCase testCase) {
        pending.add(new Pending(
                testCase,
                parallel
                        ? CompletableFuture.supplyAsync(
                                () -> discarding.get() ? Optional.empty() : Optional.of(screen(testCase)), executor)
                        : CompletableFuture.completedFuture(Optional.empty())));
    }

    private Outcome screen(TestCase testCase) {
        CasePlayer player = idle.remove();
        try {
            return player.play(testCase, Depth.SCREEN, excluded);
        } finally {
            idle.add(player);
        }
    }

    /**
     * Waits for the oldest case.
     *
     * @throws UsageException or {@link Instance.Unsupported} if it cannot run, even alone
     */
    Result take() {
        Pending oldest = pending.remove();
        TestCase testCase = oldest.testCase();
        try {
            return new Result(testCase, oldest.outcome().join().orElseGet(() -> screen(testCase)), Optional.empty());
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof RuntimeException thrown)) {
                throw e;
            }
            discard();
            if (players.stream().anyMatch(CasePlayer::abandoned)) {
                throw thrown;
            }
            return new Result(testCase, screen(testCase), Optional.of(String.valueOf(thrown.getMessage())));
        }
    }

    /** Waits until no case is running. Their results stay in the pipeline. */
    void drain() {
        pending.forEach(each ->
                each.outcome().exceptionally(ignored -> Optional.empty()).join());
    }

    /** Drops the cases that have not been taken, and waits for those that are running. */
    void discard() {
        discarding.set(true);
        drain();
        pending.clear();
        discarding.set(false);
    }

    /** Discards the pending cases, and plays further ones one at a time. */
    void serialize() {
        discard();
        parallel = false;
    }

    @Override
    public void close() {
        discard();
        executor.shutdown();
        players.forEach(CasePlayer::close);
    }
}
