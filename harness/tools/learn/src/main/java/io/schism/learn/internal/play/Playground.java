package io.schism.learn.internal.play;

import io.schism.api.environment.EnvironmentException;
import io.schism.core.spi.verdict.RunOutcome;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A session of {@code schism play}: a series of runs on one page, each started when the user asks for a new cluster.
 * {@link #stop} is thread-safe.
 */
public final class Playground {
    private final Stage stage;
    private final Consumer<String> progressLog;
    private PlayRun current;
    private @Nullable PlayRun next;
    private boolean stopped;
    private volatile String failure = "";

    /**
     * Creates a session.
     *
     * @param progressLog receives one-line progress messages
     */
    public Playground(Stage stage, PlayRun first, Consumer<String> progressLog) {
        this.stage = stage;
        this.progressLog = progressLog;
        this.current = first;
        this.next = first;
        stage.addCommand("restart", this::restart);
        stage.addState("failure", () -> failure);
    }

    /**
     * Executes runs until {@link #stop}. If a later cluster cannot start, the page says why and the user can try other
     * settings.
     *
     * @param outcomes receives the outcome of each run
     * @throws EnvironmentException if the first cluster cannot start
     */
    public void run(Consumer<RunOutcome> outcomes) {
        boolean first = true;
        for (Optional<PlayRun> run = awaitNext(); run.isPresent(); run = awaitNext()) {
            failure = "";
            stage.show(run.get());
            try {
                RunOutcome outcome = run.get().test().execute();
                stage.conclude(outcome);
                outcomes.accept(outcome);
            } catch (EnvironmentException e) {
                if (first) {
                    throw e;
                }
                failure = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                progressLog.accept(failure);
            }
            first = false;
        }
    }

    private synchronized Optional<PlayRun> awaitNext() {
        try {
            while (next == null && !stopped) {
                wait();
            }
        } catch (InterruptedException e) {
            stopped = true; // only a stop request interrupts this thread
        }
        PlayRun run = next;
        next = null;
        if (stopped || run == null) {
            return Optional.empty();
        }
        current = run;
        return Optional.of(run);
    }

    /** Validates the new settings first, so that a typo does not cost the running cluster. */
    private synchronized void restart(PageRequest request) {
        next = current.next(request, progressLog);
        current.finish();
        notifyAll();
    }

    /** Finishes the current run, and ends the session. */
    public synchronized void stop() {
        stopped = true;
        current.stop();
        notifyAll();
    }
}
