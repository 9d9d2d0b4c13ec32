package io.schism.api.application;

import io.schism.base.spi.linkage.Linkage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Starts the instances of one check, each in the class loader that it needs. Thread-safe. */
final class Instances {
    private final Application<?> application;
    private final Duration clockOffset;
    private @Nullable Application<?> twin;
    private volatile boolean isolated;

    Instances(Application<?> application, Duration clockOffset) {
        this.application = application;
        this.clockOffset = clockOffset;
    }

    Application<?> application() {
        return application;
    }

    Duration clockOffset() {
        return clockOffset;
    }

    /** Sets whether each further instance gets its own static fields. */
    void setIsolated(boolean value) {
        isolated = value;
    }

    boolean isolated() {
        return isolated;
    }

    /** Starts an instance in a new directory. If that fails, nothing can be said about replication. */
    Instance<?> create(int node, Path directory, Watchdog watchdog) throws IOException {
        try {
            return restart(node, directory, watchdog);
        } catch (Instance.Failed e) {
            throw cannotStart(e, "check the factory");
        }
    }

    Instance<?> restart(int node, Path directory, Watchdog watchdog) throws IOException {
        Application<?> loaded = isolated ? copy(Duration.ZERO) : application;
        return new Instance<>(loaded, node, directory, watchdog);
    }

    /** Like {@link #create}, with the clock offset. */
    Instance<?> createTwin(int node, Path directory, Watchdog watchdog) throws IOException {
        if (clockOffset.isZero()) {
            return create(node, directory, watchdog);
        }
        Application<?> loaded = isolated ? copy(clockOffset) : twin();
        try {
            return new Instance<>(loaded, node, directory, watchdog);
        } catch (Instance.Failed e) {
            throw cannotStart(
                    e,
                    "this instance has its own class loader, so move all static setup into the factory,"
                            + " or use check().clockOffset(Duration.ZERO)");
        }
    }

    private synchronized Application<?> twin() {
        if (twin == null) {
            twin = copy(clockOffset);
        }
        return twin;
    }

    private static RuntimeException cannotStart(Instance.Failed failure, String hint) {
        return failure.thrown() instanceof ContractViolation
                ? failure
                : new CheckStopped(
                        "the state machine did not start in an empty directory (" + Excerpts.describe(failure.thrown())
                                + "); " + hint,
                        failure.thrown());
    }

    private Application<?> copy(Duration offset) {
        try {
            return application.isolatedCopy(offset);
        } catch (LinkageError e) {
            throw new CheckStopped(
                    "the application cannot be loaded a second time: "
                            + Linkage.explain(e, application.classLoader()).orElseThrow()
                            + ", or use check().clockOffset(Duration.ZERO)",
                    e);
        }
    }
}
