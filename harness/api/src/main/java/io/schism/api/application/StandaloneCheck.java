package io.schism.api.application;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.results.spi.file.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks an {@link Application} without a cluster, using only the JDK.
 *
 * <p>Each case generates a log on a leader, and applies it entry by entry to a fresh instance, the reference. The
 * responses and states of four replicas must equal those of the reference: the leader; a twin with other roles, batches
 * and clock; a follower that takes snapshots and restarts; and a used follower that installs snapshots. Failing cases
 * are shrunk.
 *
 * <p>By default, it runs 500 cases or for 10 s, whichever ends first, with a random seed. Not thread-safe.
 */
public final class StandaloneCheck {
    private static final int SEED_BOUND = 1_000_000;

    private static final Duration SHRINK_LIMIT = Duration.ofSeconds(30);

    private final Application<?> application;
    private long seed = new SplittableRandom().nextInt(SEED_BOUND);
    private int cases = 500;
    private Duration timeLimit = Duration.ofSeconds(10);
    private Duration callTimeout = Duration.ofSeconds(60);
    private Duration clockOffset = Duration.parse("P400DT1H1M1.001S");
    private boolean isolated;

    StandaloneCheck(Application<?> application) {
        application.requireCommands();
        this.application = application;
    }

    /** Sets the seed, which determines every case. */
    public StandaloneCheck seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /**
     * Sets the maximum number of cases.
     *
     * @throws UsageException unless it is positive
     */
    public StandaloneCheck cases(int count) {
        if (count < 1) {
            throw new UsageException("cases (" + count + ") must be at least 1");
        }
        cases = count;
        return this;
    }

    /** Sets the time after which no further case starts. Shrinking may take another 30 s. */
    public StandaloneCheck timeLimit(Duration limit) {
        timeLimit = limit;
        return this;
    }

    /** Sets how long one call of the state machine may take before the verdict is unknown. The default is 60 s. */
    public StandaloneCheck callTimeout(Duration timeout) {
        callTimeout = timeout;
        return this;
    }

    /**
     * Sets how far the twin's wall clock is ahead. The default is about 400 days, since a log may be replayed at any
     * time. With zero, the twin needs no class loader of its own, so the lambdas may capture any value.
     */
    public StandaloneCheck clockOffset(Duration offset) {
        clockOffset = offset;
        return this;
    }

    /**
     * Gives every instance its own static fields, by loading its classes anew, which is much slower. Schism does so by
     * itself if it notices that instances affect each other.
     */
    public StandaloneCheck isolated() {
        isolated = true;
        return this;
    }

    /**
     * Runs the check and returns its result, whatever the verdict.
     *
     * @throws UsageException if a lambda of the application throws, or captures a value that is not serializable
     * @throws UncheckedIOException if temporary files cannot be written
     */
    public StandaloneReport run() {
        Watchdog watchdog = new Watchdog(callTimeout, "complete every future and callback, or raise callTimeout");
        Instances instances = new Instances(application, watchdog, clockOffset);
        instances.setIsolated(isolated);
        Path scratch = createScratch();
        StandaloneSearch search = new StandaloneSearch(instances, scratch);
        Optional<Instance.Unsupported> stopped = Optional.empty();
        try (watchdog) {
            watchdog.run(() -> {
                search.search(seed, cases, timeLimit);
                search.shrink(SHRINK_LIMIT);
            });
        } catch (Instance.Unsupported e) {
            stopped = Optional.of(e);
        } finally {
            DirectoryTree.removeQuietly(scratch);
        }
        return new StandaloneReport(instances, seed, search, stopped);
    }

    private static Path createScratch() {
        try {
            return ScratchFiles.directoryInMemory("replicas");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Like {@link #run}, but asserts that the verdict is valid, and then prints what was checked to standard output.
     *
     * @throws AssertionError if the verdict is invalid or unknown; the message is the report
     */
    public StandaloneReport verify() {
        StandaloneReport report = run();
        if (report.verdict() != Verdict.VALID) {
            throw new AssertionError(report.toString(), report.cause().orElse(null));
        }
        System.out.println(report);
        return report;
    }
}
