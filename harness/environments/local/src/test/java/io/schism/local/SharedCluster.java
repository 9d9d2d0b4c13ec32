package io.schism.local;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.Database;
import io.schism.api.system.Lifecycle;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * JUnit extension that shares one real cluster among the tests of a class. The cluster starts before the first test,
 * and each test must leave it healthy. After a failed test, the next test gets a new cluster. If the cluster does not
 * start, the current test fails and the remaining tests are skipped.
 *
 * <p>Register it in a static field, or in an instance field of a class with the {@code PER_CLASS} lifecycle.
 */
public final class SharedCluster<E extends Environment>
        implements BeforeEachCallback, AfterEachCallback, AfterAllCallback, AutoCloseable {
    /** Timeout for nodes to start, elect a leader and recover on a busy machine. */
    public static final Duration READY_TIMEOUT = Duration.ofMinutes(3);

    private final Supplier<? extends Database> systemFactory;
    private final Function<Path, E> environmentFactory;

    private Database system;
    private E environment;
    private Path directory;
    private boolean startFailed;

    /**
     * Creates the extension without starting a cluster.
     *
     * @param systemFactory creates the system; may abort the test
     * @param environmentFactory creates the environment in a temporary directory
     */
    public SharedCluster(Supplier<? extends Database> systemFactory, Function<Path, E> environmentFactory) {
        this.systemFactory = systemFactory;
        this.environmentFactory = environmentFactory;
    }

    public Database system() {
        return Objects.requireNonNull(system, "the cluster exists only while a test runs");
    }

    public E environment() {
        return Objects.requireNonNull(environment, "the cluster exists only while a test runs");
    }

    /** Returns the directory of the current or most recent cluster. */
    public Path directory() {
        return Objects.requireNonNull(directory, "no cluster has been started yet");
    }

    /** Waits until every node is healthy and returns the leader. */
    public Node awaitReady() {
        return Readiness.await(environment(), system(), READY_TIMEOUT);
    }

    @Override
    public void beforeEach(ExtensionContext test) throws IOException {
        if (environment != null) {
            return;
        }
        if (startFailed) {
            throw new TestAbortedException("the shared cluster failed to start; see the first failed test");
        }
        system = systemFactory.get();
        removeDirectory();
        directory = ScratchFiles.directory("cluster");
        try {
            environment = environmentFactory.apply(directory);
            Lifecycle.of(system).prepare(environment, directory);
            environment.start(system);
            awaitReady();
        } catch (TestAbortedException skipped) {
            close();
            throw skipped;
        } catch (RuntimeException | Error e) {
            startFailed = true;
            close();
            throw e;
        }
    }

    @Override
    public void afterEach(ExtensionContext test) {
        if (test.getExecutionException()
                .filter(failure -> !(failure instanceof TestAbortedException))
                .isPresent()) {
            close();
        }
    }

    /** Stops the cluster. The next test starts a new one. */
    @Override
    public void close() {
        E old = environment;
        environment = null;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public void afterAll(ExtensionContext tests) throws IOException {
        close();
        removeDirectory();
    }

    private void removeDirectory() throws IOException {
        if (directory != null) {
            ScratchFiles.remove(directory);
        }
    }
}
