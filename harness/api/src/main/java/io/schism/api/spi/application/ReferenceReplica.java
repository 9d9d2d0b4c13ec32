package io.schism.api.spi.application;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.checkers.UsageException;
import io.schism.results.spi.file.DirectoryTree;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A fresh instance of the state machine that only applies the log. It runs on a thread of its own, so that the harness
 * survives if it hangs. Not thread-safe.
 */
final class ReferenceReplica<S> implements AutoCloseable {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final Application<S> application;
    private final Duration timeout;
    private final ExecutorService thread;
    private volatile @Nullable Path directory;
    private volatile @Nullable StandaloneReplica<S> replica;
    private boolean hung;

    /** Reports that the instance cannot go on. It has a cause only if the state machine is at fault. */
    static final class Stopped extends Exception {
        private static final long serialVersionUID = 1L;

        Stopped(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    interface Use<S, T> {
        T on(StandaloneReplica<S> replica) throws Exception;
    }

    ReferenceReplica(Application<S> application, Duration timeout) {
        this.application = application;
        this.timeout = timeout;
        thread = Executors.newSingleThreadExecutor(task -> {
            Thread daemon = new Thread(task, "reference-replica");
            daemon.setDaemon(true);
            daemon.setContextClassLoader(application.classLoader());
            return daemon;
        });
    }

    /** Applies an entry, and returns the response if it is a command. */
    Optional<ApplicationResponse> apply(CommittedEntry entry) throws Stopped {
        return call(opened -> {
            opened.append(entry);
            return Optional.ofNullable(opened.apply(List.of(entry), true).get(entry.index()));
        });
    }

    /** Uses the instance, which the first call creates. Passes on a {@link UsageException}. */
    <T> T call(Use<S, T> use) throws Stopped {
        try {
            return thread.submit(() -> use.on(open())).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            hung = true;
            throw new Stopped("did not return within " + timeout.toSeconds() + " s", null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Stopped("was interrupted", null);
        } catch (ExecutionException e) {
            Throwable thrown = Objects.requireNonNullElse(e.getCause(), e);
            if (thrown instanceof UsageException mistake) {
                throw mistake;
            }
            throw new Stopped(
                    "threw " + thrown.toString().lines().findFirst().orElse(""),
                    thrown instanceof ContractViolation ? thrown : null);
        }
    }

    private StandaloneReplica<S> open() throws Exception {
        StandaloneReplica<S> opened = replica;
        if (opened == null) {
            Path created = ScratchFiles.directory("reference");
            directory = created;
            opened = application.library().open(application, 1, created);
            replica = opened;
        }
        return opened;
    }

    @Override
    public void close() {
        try {
            if (replica != null && !hung && !thread.isShutdown()) {
                var unused = call(opened -> {
                    opened.close();
                    return true;
                });
            }
        } catch (Stopped ignored) {
            // Its results are complete.
        } finally {
            thread.shutdownNow();
            Optional.ofNullable(directory).ifPresent(DirectoryTree::removeQuietly);
        }
    }
}
