package io.schism.api.application;

import io.schism.api.application.CasePlayer.Outcome;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Screens several cases at once, and returns their outcomes in the order of submission. Cases run on threads until they
 * interfere, then one in this JVM and one in each worker until they interfere there too, and then one at a time. No case
 * is lost at such a change. Not thread-safe.
 */
final class CasePipeline implements AutoCloseable {
    /** The most cases in progress. It does not depend on the machine, because it decides what a seed generates. */
    static final int CAPACITY = 16;

    /** How often a case that failed beside others must pass alone for them to be the cause. */
    private static final int PROBES = 4;

    /** How long cases pass on one thread, which shows their pace, before workers can start. */
    private static final Duration WINDOW = Duration.ofSeconds(1);

    /** How many such times the remaining cases must take. Workers would only delay a shorter check. */
    private static final int WINDOWS_LEFT = 15;

    private final List<CasePlayer> players;
    private final List<CaseWorker> workers = new ArrayList<>();
    private final Instances instances;
    private final CasePlayer.Rules rules;
    private final Set<String> excluded;
    private final Deque<Pending> pending = new ArrayDeque<>();

    /** While cases run in parallel, those that nobody has begun. An empty element ends every thread that reads it. */
    private @Nullable BlockingQueue<Optional<Pending>> waiting;

    /** Why one of the current workers cannot play cases. */
    private CompletableFuture<String> unfit = new CompletableFuture<>();

    private Mode mode;
    private volatile boolean usedWorkers;
    private Deadline window = Deadline.after(WINDOW);
    private int casesInWindow;
    private Optional<TestCase> trial = Optional.empty();
    private Optional<String> onThreads = Optional.empty();
    private Optional<String> inProcesses = Optional.empty();

    private enum Mode {
        THREADS,
        PROCESSES,
        ALONE
    }

    /** A case and its outcome. A failure that is new has happened while nothing else ran. */
    record Result(TestCase testCase, Outcome outcome) {}

    /**
     * Why cases did not stay on threads.
     *
     * @param onThreads what happened only while they shared the JVM
     * @param inProcesses why they did not stay in processes either
     * @param usedWorkers whether any has run in another process
     */
    record Interference(String onThreads, Optional<String> inProcesses, boolean usedWorkers) {}

    private static final class Pending {
        final TestCase testCase;
        final boolean withState;

        /** Empty if the case has to be played when it is taken. */
        CompletableFuture<Optional<Outcome>> outcome = CompletableFuture.completedFuture(Optional.empty());

        /** Whether it failed while threads interfered, so that its next play can meet what they left behind. */
        boolean collided;

        Pending(TestCase testCase, boolean withState) {
            this.testCase = testCase;
            this.withState = withState;
        }

        /** Waits for the outcome. A case that has not been played has not failed. */
        boolean hasFailed() {
            return outcome.handle((played, thrown) -> thrown != null
                            || played.filter(each -> !each.failures().isEmpty()).isPresent())
                    .join();
        }
    }

    /**
     * Creates an empty pipeline.
     *
     * @param excluded the paths in the state that are not compared; constant while any case is pending
     */
    CasePipeline(int threads, Instances instances, CasePlayer.Rules rules, Path scratch, Set<String> excluded) {
        this.excluded = excluded;
        this.instances = instances;
        this.rules = rules;
        mode = threads > 1 ? Mode.THREADS : Mode.ALONE;
        players = Stream.generate(() -> new CasePlayer(instances, rules, scratch))
                .limit(Math.min(threads, CAPACITY))
                .toList();
    }

    /** Sets the case that a worker must play as this JVM does. Without one, no worker starts. */
    void setTrial(TestCase testCase) {
        trial = Optional.of(testCase);
    }

    int size() {
        return pending.size();
    }

    Optional<Interference> interference() {
        return onThreads.map(reason -> new Interference(reason, inProcesses, usedWorkers));
    }

    /**
     * Adds a case.
     *
     * @param withState whether its outcome needs the final state
     */
    void submit(TestCase testCase, boolean withState) {
        Pending added = new Pending(testCase, withState);
        pending.add(added);
        dispatch(added);
    }

    private void dispatch(Pending next) {
        if (waiting != null) {
            next.outcome = new CompletableFuture<>();
            waiting.add(Optional.of(next));
        }
    }

    /**
     * Waits for the oldest case, or returns the trial if that fails. After a new failure, nothing else runs until the
     * next call.
     *
     * @param casesLeft how many cases the search may still need
     * @param timeLeft how long it may still take
     * @param isNew tells whether an outcome has a failure that no earlier one had
     * @throws UsageException or {@link CheckStopped} if the case cannot run, even alone
     */
    Result take(long casesLeft, Duration timeLeft, Predicate<Outcome> isNew) {
        if (unfit.isDone()) {
            separate(unfit.join());
        } else if (waiting == null && mode == Mode.THREADS) {
            var _ = startThreads(players);
        } else if (waiting == null
                && mode == Mode.PROCESSES
                && pending.stream().noneMatch(each -> each.collided)
                && isLong(casesLeft, timeLeft)
                && trial.isPresent()) {
            Result tried = alone(trial.get());
            if (!tried.outcome().failures().isEmpty()) {
                trial = Optional.empty();
                return tried;
            }
            startWorkers(tried.testCase(), tried.outcome());
        }
        Pending oldest = pending.remove();
        String suspicion;
        try {
            Optional<Outcome> screened = oldest.outcome.join();
            if (screened.isEmpty() && oldest.collided) {
                var unusedLeftovers = alone(oldest.testCase);
                return probe(oldest.testCase);
            } else if (screened.isEmpty()) {
                return alone(oldest.testCase);
            } else if (!isNew.test(screened.get())) {
                return new Result(oldest.testCase, screened.get());
            }
            suspicion = screened.get().failures().get(0).failure().message();
            pause();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof RuntimeException thrown)) {
                throw e;
            }
            suspicion = String.valueOf(thrown.getMessage());
            pause();
            if (players.stream().anyMatch(CasePlayer::abandoned)) {
                throw thrown;
            } else if (thrown instanceof CaseWorker.NotPassed notPassed && notPassed.lost) {
                return explain(oldest.testCase, notPassed);
            }
        }
        return confirm(oldest.testCase, suspicion);
    }

    /** Plays a case alone that did not pass beside others, and separates cases further if it passes now. */
    private Result confirm(TestCase testCase, String suspicion) {
        // Threads share a working directory, so the first replay can still meet what they have left there.
        boolean metLeftovers =
                mode == Mode.THREADS && !alone(testCase).outcome().failures().isEmpty();
        Result result = probe(testCase);
        if (result.outcome().failures().isEmpty()) {
            separate(suspicion + (metLeftovers ? " (and in the first replay after that)" : ""));
        }
        return result;
    }

    /** Plays a case alone until it fails, at most {@link #PROBES} times. */
    private Result probe(TestCase testCase) {
        Result result = alone(testCase);
        for (int attempt = 1; attempt < PROBES && result.outcome().failures().isEmpty(); attempt++) {
            result = alone(testCase);
        }
        return result;
    }

    /** Plays the case of a worker that died or hung. If it passes here, nothing shows whose fault that was. */
    private Result explain(TestCase testCase, CaseWorker.NotPassed lost) {
        Result result = alone(testCase);
        if (result.outcome().failures().isEmpty()) {
            throw new CheckStopped(
                    "a case passed in the test's JVM, but did not end in another (" + lost.getMessage()
                            + "); run the check again, or use .check().threads(1)",
                    lost);
        }
        return result;
    }

    private Result alone(TestCase testCase) {
        Outcome outcome = players.get(0).play(testCase, CaseDepth.SCREEN, excluded);
        casesInWindow = outcome.failures().isEmpty() ? casesInWindow + 1 : 0;
        return new Result(testCase, outcome);
    }

    /** Returns whether the cases of a window that has just ended show that the rest is worth starting workers. */
    private boolean isLong(long casesLeft, Duration timeLeft) {
        if (casesInWindow == 0) {
            window = Deadline.after(WINDOW);
        }
        if (!window.passed()) {
            return false;
        }
        boolean isLong = casesLeft > (long) casesInWindow * WINDOWS_LEFT && timeLeft.dividedBy(WINDOW) >= WINDOWS_LEFT;
        window = Deadline.after(WINDOW);
        casesInWindow = 0;
        return isLong;
    }

    /** Changes to the next mode, in which the pending cases run again. */
    private void separate(String reason) {
        pause();
        for (Pending each : pending) {
            each.collided |= mode == Mode.THREADS && each.hasFailed();
            each.outcome = CompletableFuture.completedFuture(Optional.empty());
        }
        if (mode == Mode.THREADS) {
            onThreads = Optional.of(reason);
            mode = Mode.PROCESSES;
        } else {
            inProcesses = Optional.of(reason);
            mode = Mode.ALONE;
        }
    }

    /** Gives each player a thread, and returns their queue, which holds the cases that have not been played. */
    private BlockingQueue<Optional<Pending>> startThreads(List<CasePlayer> active) {
        BlockingQueue<Optional<Pending>> queue = new LinkedBlockingQueue<>();
        waiting = queue;
        pending.stream()
                .filter(each -> !each.outcome.isCompletedExceptionally()
                        && each.outcome.join().isEmpty())
                .forEach(this::dispatch);
        for (CasePlayer player : active) {
            var _ = DaemonThread.start(
                    "schism-cases", () -> serve(queue, next -> player.play(next.testCase, CaseDepth.SCREEN, excluded)));
        }
        return queue;
    }

    /** This JVM keeps playing, and each worker joins it after its trial, so no case waits for a JVM to start. */
    private void startWorkers(TestCase trialCase, Outcome expected) {
        try {
            while (workers.size() < players.size() - 1) {
                workers.add(new CaseWorker(rules, instances, excluded));
            }
        } catch (IOException | UsageException e) {
            separate("a worker JVM did not start: " + e.getMessage());
            return;
        }
        BlockingQueue<Optional<Pending>> queue = startThreads(players.subList(0, 1));
        CompletableFuture<String> rejected = unfit;
        for (CaseWorker worker : workers) {
            var _ = DaemonThread.start(
                    "schism-cases",
                    () -> worker.difference(trialCase, expected)
                            .ifPresentOrElse(rejected::complete, () -> serve(queue, next -> screen(worker, next))));
        }
    }

    private Outcome screen(CaseWorker worker, Pending next) {
        Outcome outcome = worker.screen(next.testCase, next.withState);
        usedWorkers = true;
        return outcome;
    }

    /** Plays cases until one throws. The earlier ones have all begun by then, and taking that one pauses the rest. */
    private static void serve(BlockingQueue<Optional<Pending>> queue, Function<Pending, Outcome> player) {
        try {
            for (Optional<Pending> next = queue.take(); next.isPresent(); next = queue.take()) {
                try {
                    next.get().outcome.complete(Optional.of(player.apply(next.get())));
                } catch (RuntimeException | Error e) {
                    next.get().outcome.completeExceptionally(e);
                    return;
                }
            }
            queue.add(Optional.empty());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the running cases, starts no others, and ends the workers. */
    private void pause() {
        if (waiting != null) {
            List<Optional<Pending>> unplayed = new ArrayList<>();
            waiting.drainTo(unplayed);
            waiting.add(Optional.empty());
            waiting = null;
            unplayed.forEach(each -> each.orElseThrow().outcome.complete(Optional.empty()));
        }
        pending.forEach(
                each -> each.outcome.exceptionally(ignored -> Optional.empty()).join());
        workers.forEach(CaseWorker::close);
        workers.clear();
        unfit = new CompletableFuture<>(); // a trial that was cut short shows nothing
        casesInWindow = 0;
    }

    /** Drops the cases that have not been taken. Nothing runs until the next call of {@link #take}. */
    void discard() {
        pause();
        pending.clear();
    }

    @Override
    public void close() {
        discard();
        players.forEach(CasePlayer::close);
    }
}
