package io.schism.api.application;

import io.schism.api.spi.file.ScratchFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fresh instance of the state machine that only applies the log, for comparison with the nodes of a cluster. It runs
 * on a thread of its own, so that the caller survives if it hangs. Methods throw {@link UsageException} if a function
 * of the application throws. Not thread-safe.
 */
public final class ReferenceReplica implements AutoCloseable {
    /** The usual limit for one call of the state machine. */
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final Application<?> application;
    private final Watchdog watchdog;
    private volatile @Nullable Path directory;
    private volatile @Nullable Instance<?> instance;

    /** Reports that the instance cannot go on. If it broke a rule, the cause is a {@link ContractViolation}. */
    public static final class Stopped extends Exception {
        private static final long serialVersionUID = 1L;

        private Stopped(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Creates a replica, which starts its state machine in a temporary directory on first use. */
    public ReferenceReplica(Application<?> application, Duration callTimeout) {
        this.application = application;
        watchdog = new Watchdog(callTimeout, "complete every future and callback");
    }

    /** Starts the state machine unless it is running, and returns its class. */
    public Class<?> start() throws Stopped {
        return call(Instance::stateMachineClass);
    }

    /** Applies an entry, and returns the response if it is a command. */
    public Optional<ApplicationResponse> apply(CommittedEntry entry) throws Stopped {
        return call(opened -> {
            opened.append(entry);
            return Optional.ofNullable(opened.apply(List.of(entry), true).get(entry.index()));
        });
    }

    /** Runs a query, and describes how another replica's response differs; empty if they match. */
    public Optional<String> difference(ApplicationRequest query, ApplicationResponse actual) throws Stopped {
        return call(opened -> application.difference(query.name(), opened.query(query), actual));
    }

    /** Runs the generator of a command or query; empty if it skips in the current state. */
    public Optional<ApplicationRequest> generate(String request, long seed) throws Stopped {
        return call(opened -> opened.generate(request, new Choices(seed)));
    }

    /** Returns the compared fields of the current state. */
    public StateFields state() throws Stopped {
        return call(Instance::state);
    }

    /** Returns the description of the first invariant that does not hold. */
    public Optional<String> brokenInvariant() throws Stopped {
        return call(Instance::brokenInvariant);
    }

    private <T> T call(Function<Instance<?>, T> use) throws Stopped {
        try {
            return watchdog.call(() -> use.apply(open()));
        } catch (Instance.Failed e) {
            throw new Stopped(
                    "the state machine threw " + Excerpts.describe(e.thrown()) + " while " + e.getMessage(),
                    e.thrown());
        } catch (CheckStopped e) {
            throw new Stopped(String.valueOf(e.getMessage()), e.getCause());
        }
    }

    private Instance<?> open() throws IOException {
        Instance<?> opened = instance;
        if (opened == null) {
            Path created = ScratchFiles.directory("reference");
            directory = created;
            opened = new Instance<>(application, LeaderRun.NODE, created, watchdog);
            instance = opened;
        }
        return opened;
    }

    /** Shuts the state machine down, and removes its directory. Idempotent. */
    @Override
    public void close() {
        try (watchdog) {
            Optional.ofNullable(instance).ifPresent(opened -> watchdog.run(opened::close));
        } catch (CheckStopped ignored) {
            // Its results are complete.
        } finally {
            Optional.ofNullable(directory).ifPresent(ScratchFiles::removeQuietly);
        }
    }
}
