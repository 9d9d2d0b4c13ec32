package io.schism.api.application;

import io.schism.api.application.StandaloneReplica.NeedsServerException;
import io.schism.base.InputException;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.linkage.LinkageLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** A {@link StandaloneReplica} with the copy of the application that it belongs to. Not thread-safe. */
final class Instance<S> implements AutoCloseable {
    private final Application<S> application;
    private final Watchdog watchdog;
    private final StandaloneReplica<S> replica;
    private final Path directory;
    private boolean closed;

    /** Reports that a state machine threw an exception, or broke a rule of its library. */
    static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Failed(String activity, Throwable cause) {
            super(activity, cause);
        }

        Throwable thrown() {
            return Objects.requireNonNull(getCause());
        }
    }

    interface Request<T> {
        T send(StandaloneReplica<?> replica) throws Exception;
    }

    interface Action {
        void run(StandaloneReplica<?> replica) throws Exception;
    }

    Instance(Application<S> application, int node, Path directory, Watchdog watchdog) throws IOException {
        this.application = application;
        this.watchdog = watchdog;
        this.directory = Files.createDirectories(directory);
        this.replica = guarded("starting", () -> application.library().open(application, node, directory));
    }

    /**
     * Calls the replica.
     *
     * @param activity completes the phrase "while ...", such as {@code taking a snapshot}
     */
    <T> T call(String activity, Request<T> request) {
        return guarded(activity, () -> request.send(replica));
    }

    void run(String activity, Action action) {
        var _ = guarded(activity, () -> {
            action.run(replica);
            return true;
        });
    }

    void enterTerm(long term, int leader) {
        run("entering a term", target -> target.enterTerm(term, application.nodeId(leader)));
    }

    void append(CommittedEntry entry) {
        run("appending an entry", target -> target.append(entry));
    }

    Map<Long, ApplicationResponse> apply(List<CommittedEntry> batch, boolean withClients) {
        return call("applying the log", target -> target.apply(batch, withClients));
    }

    ApplicationResponse query(ApplicationRequest query) {
        return call("serving " + query.name(), target -> target.query(query.payload()));
    }

    Optional<ApplicationRequest> generate(String request, Choices any) {
        return guarded("generating " + request, () -> application.generate(request, any, replica.stateMachine()));
    }

    Class<?> stateMachineClass() {
        return replica.stateMachine().getClass();
    }

    StateFields state() {
        try {
            return guarded("reading the state", () -> application.capture(replica.stateMachine(), directory));
        } catch (Failed e) {
            throw new CheckStopped(
                    "cannot read the state (" + Excerpts.describe(e.thrown())
                            + "); return a copy of it from state(...)",
                    e.thrown());
        }
    }

    Set<String> externalState() {
        return guarded("reading the state", () -> application.externalState(replica.stateMachine(), directory));
    }

    Optional<String> brokenInvariant() {
        return guarded("checking invariants", () -> application.brokenInvariant(replica.stateMachine()));
    }

    private <T> T guarded(String activity, Callable<T> call) {
        watchdog.begin(activity);
        Thread.currentThread().setContextClassLoader(application.classLoader());
        try {
            return call.call();
        } catch (NeedsServerException e) {
            throw new CheckStopped(e.getMessage() + "; override the calling method in a subclass for the test", e);
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            watchdog.requireRunning();
            Optional<String> unlinked = Linkage.explain(e).or(() -> quotedLinkageError(e));
            if (unlinked.isPresent()) {
                throw new CheckStopped("while " + activity + ", " + unlinked.get(), e);
            } else if (e instanceof InputException mistake) {
                throw mistake;
            }
            throw new Failed(activity, e);
        }
    }

    /** A state machine may catch every throwable, and pass only its text to the library. */
    private Optional<String> quotedLinkageError(Throwable thrown) {
        return thrown instanceof ContractViolation
                ? LinkageLog.of(List.of("ERROR " + thrown.getMessage())).explain(application.classLoader())
                : Optional.empty();
    }

    /** Shuts the state machine down. Like a server, this ignores its exceptions. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            try {
                run("shutting down", StandaloneReplica::close);
            } catch (Failed ignored) {
                // The next start shows whether any data was lost.
            }
        }
    }
}
