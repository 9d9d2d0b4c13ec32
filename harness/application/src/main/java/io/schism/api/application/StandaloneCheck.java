package io.schism.api.application;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Checks an {@link Application} without a cluster, using only the JDK.
 *
 * <p>Each case generates a short log on a leader, and takes one more replica through it: a twin with other roles,
 * batches and clock; a follower that takes snapshots and restarts; or a used follower that installs the leader's
 * snapshot. If their responses or states differ, both are compared with a fresh instance that only applies the log, the
 * reference. Failing cases are shrunk.
 *
 * <p>By default, it runs 1,000 cases on every core, with a random seed. After 30 s, it ends as soon as it has enough
 * cases for a verdict, and after 10 min in any case. Not thread-safe.
 */
public final class StandaloneCheck {
    private static final int SEED_BOUND = 1_000_000;

    private final Application<?> application;
    private long seed = new SplittableRandom().nextInt(SEED_BOUND);
    private final List<ApplicationRequest> setUp = new ArrayList<>();
    private int cases = 1_000;
    private int threads = Runtime.getRuntime().availableProcessors();
    private SearchTime time = SearchTime.DEFAULT;
    private Duration shrinkLimit = Duration.ofSeconds(60);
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
     * Sets the maximum number of cases. A valid verdict needs 100 with at least three successful commands.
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

    /** Sets the time after which no further case starts, even if the cases are too few for a verdict. */
    public StandaloneCheck timeLimit(Duration limit) {
        time = SearchTime.atMost(limit);
        return this;
    }

    /** Sets the further time for shrinking failures. The default is 60 s. The report says if it ran out. */
    public StandaloneCheck shrinkLimit(Duration limit) {
        shrinkLimit = limit;
        return this;
    }

    /**
     * Adds a command that every case commits before its generated ones. It must succeed, and is never shrunk away.
     *
     * @param command its name, as {@link Application#rejectedIf} and the like receive it
     * @param message what a {@linkplain Application.RequestGenerator generator} would return
     * @throws UsageException if the name or the type of the message is invalid
     */
    public StandaloneCheck setUp(String command, Object message) {
        Application.requireValidName(command);
        setUp.add(application.request(command, message, List.of()));
        return this;
    }

    /**
     * Sets how many cases run at once, up to 16. The default is one per core. If cases interfere through static fields
     * or files, Schism continues in as many processes by itself, or else on one thread.
     *
     * @throws UsageException unless it is positive
     */
    public StandaloneCheck threads(int count) {
        if (count < 1) {
            throw new UsageException("threads (" + count + ") must be at least 1");
        }
        threads = count;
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
     * @throws UsageException if a lambda of the application throws, or captures a value that is not serializable, if
     *     a set-up command fails, or if the state is too large
     * @throws UncheckedIOException if temporary files cannot be written
     */
    public StandaloneReport run() {
        Instances instances = new Instances(application, clockOffset);
        instances.setIsolated(isolated);
        Path scratch = createScratch();
        StandaloneSearch search = new StandaloneSearch(
                instances, seed, threads, new CasePlayer.Rules(List.copyOf(setUp), callTimeout), scratch);
        Optional<CheckStopped> stopped = Optional.empty();
        try (search) {
            search.search(
                    cases,
                    time,
                    () -> StandaloneScope.of(application, search).obstacle().isEmpty());
            search.found().shrink(shrinkLimit);
        } catch (CheckStopped e) {
            stopped = Optional.of(e);
        } finally {
            ScratchFiles.removeQuietly(scratch);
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
