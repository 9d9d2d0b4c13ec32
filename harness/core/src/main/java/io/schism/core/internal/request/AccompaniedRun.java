package io.schism.core.internal.request;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.event.RunEvent;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.RunConfiguration;
import io.schism.core.spi.run.LiveCluster;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.nemesis.Polling;
import io.schism.nemesis.spi.lifecycle.FaultEvent;
import io.schism.nemesis.spi.lifecycle.NemesisProblem;
import io.schism.results.spi.ApplicationEvents;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** A run in the background that lasts while the user's own code runs, and injects that code's faults. Thread-safe. */
public final class AccompaniedRun {
    private static final String RESULT = ApplicationEvents.RESULT;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final TestRun run;
    private final CompletableFuture<LiveCluster> started = new CompletableFuture<>();
    private final CompletableFuture<ApplicationLog> log = started.thenApply(ApplicationLog::of);
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final CompletableFuture<RunOutcome> ended = new CompletableFuture<>();
    private final Map<Integer, List<FaultEvent>> faults = new ConcurrentHashMap<>();
    private volatile CheckResult result = CheckResult.valid(RESULT, "the test's own code did not fail");

    /** Prepares the run without starting it. */
    public AccompaniedRun(RunConfiguration configuration) {
        run = new TestRun(configuration, line -> {});
        run.accompany(new TestRun.Companion() {
            @Override
            public void started(LiveCluster cluster) {
                started.complete(cluster);
            }

            @Override
            public boolean failed() {
                return result.verdict() != Verdict.VALID;
            }

            @Override
            public CheckResult await() {
                boolean scheduled = !configuration.faults().equals("none");
                while (!released.isDone() || (!failed() && scheduled && hasTimeLeft())) {
                    if (!Polling.sleep(POLL_INTERVAL)) {
                        return CheckResult.unknown(RESULT, "the run was interrupted before the test had ended");
                    }
                }
                return result.withDetails(log().events());
            }
        });
        run.events()
                .subscribeDirect(
                        RunEvent.FaultChanged.class,
                        change -> events(change.fault().id()).add(change.fault()));
    }

    /** Starts the run, and returns its cluster once that is ready. Throws what {@link TestRun#execute} throws. */
    public LiveCluster start() {
        var _ = DaemonThread.start("schism-run", () -> {
            try {
                RunOutcome outcome = run.execute();
                ended.complete(outcome);
                started.completeExceptionally(
                        new EnvironmentException(outcome.result().observed().describe()));
            } catch (RuntimeException | Error failure) {
                ended.completeExceptionally(failure);
                started.completeExceptionally(failure);
            }
        });
        return join(started);
    }

    /** Returns the log of the user's application. Call this after {@link #start}. */
    public ApplicationLog log() {
        return log.join();
    }

    public boolean hasTimeLeft() {
        return !ended.isDone()
                && run.events().nanos() < run.configuration().timeLimit().toNanos();
    }

    private List<FaultEvent> events(int fault) {
        return faults.computeIfAbsent(fault, id -> new CopyOnWriteArrayList<>());
    }

    private <T extends FaultEvent.Details> Stream<T> events(int fault, Class<T> type) {
        return events(fault).stream()
                .map(FaultEvent::what)
                .filter(type::isInstance)
                .map(type::cast);
    }

    /** A fault that was injected on request is recorded as planned after all else. */
    private boolean hasEnded(int fault) {
        return events(fault, FaultEvent.Planned.class).findAny().isPresent() || ended.isDone();
    }

    private boolean isVerified(int fault) {
        return events(fault, FaultEvent.Evidence.class).anyMatch(FaultEvent.Evidence::verified);
    }

    /**
     * Waits until a fault is verified, or else heals it and throws an {@link IllegalStateException}.
     *
     * @param provoke gives the fault something to affect; called repeatedly once it has begun
     */
    public void awaitVerified(int fault, Runnable provoke, Duration timeout) {
        var _ = Polling.until(
                done -> done,
                () -> {
                    events(fault, FaultEvent.Begun.class).forEach(begun -> provoke.run());
                    return isVerified(fault) || hasEnded(fault);
                },
                POLL_INTERVAL,
                timeout);
        if (!isVerified(fault)) {
            heal(fault);
            throw new IllegalStateException("the fault was not verified: "
                    + Stream.concat(
                                    events(fault, FaultEvent.Skipped.class).map(FaultEvent.Skipped::reason),
                                    events(fault, FaultEvent.Evidence.class).map(FaultEvent.Evidence::message))
                            .findFirst()
                            .orElse("the wait was interrupted"));
        }
    }

    /** Heals a fault and waits for that. Throws an {@link IllegalStateException} if the nemesis reported a problem. */
    public void heal(int fault) {
        started.join().heal(fault);
        while (!hasEnded(fault)) {
            if (!Polling.sleep(POLL_INTERVAL)) {
                throw new IllegalStateException("interrupted while healing a fault");
            }
        }
        events(fault, NemesisProblem.class).findFirst().ifPresent(problem -> {
            throw new IllegalStateException(problem.message());
        });
    }

    /** Makes the run invalid, or unknown if a linkage error caused the failure, and ends it early. */
    public void fail(Throwable failure) {
        log().event(ApplicationLog.TEST, "failed");
        if (Linkage.caused(failure)) {
            result = CheckResult.unknown(RESULT, Linkage.describe(failure));
            return;
        }
        long time = run.events().nanos();
        String message = "Failed test: " + failure.toString().strip().replaceAll("\\s+", " ") + Formats.at(time);

        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        Evidence evidence =
                new Evidence(Anomaly.FAILED_TEST, message, trace.toString(), List.of(), Map.of(), null).withTime(time);
        result = CheckResult.invalid(RESULT, message, Map.of(), List.of(evidence))
                .withDetails(new CheckResult.FirstViolation(time));
    }

    /** Replaces the result of the user's code. One that is not valid ends the run early. */
    public void conclude(CheckResult checked, List<String> notes) {
        notes.forEach(run.events()::note);
        result = checked.withChecker(RESULT);
    }

    /**
     * Records that the application lost its route to the nodes, or could not be healed or removed. The test's own
     * result becomes unknown, because the harness may have made it fail.
     */
    public void cleanupFailed(RuntimeException failure) {
        String message = "cannot clean up the application: " + failure.getMessage();
        run.events().note(message);
        result = CheckResult.unknown(
                RESULT, result.verdict() == Verdict.VALID ? message : message + "; before that: " + result.reason());
    }

    /** Lets the run end, and waits for its outcome. Idempotent. */
    public RunOutcome finish() {
        released.complete(true);
        try {
            return join(ended);
        } finally {
            if (log.isDone() && !log.isCompletedExceptionally()) {
                log().close();
            }
        }
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
