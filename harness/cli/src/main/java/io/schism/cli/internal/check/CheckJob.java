package io.schism.cli.internal.check;

import io.schism.base.InputException;
import io.schism.checkers.Budget;
import io.schism.checkers.Checker;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks one entry of the command line, with the whole budget or with a share of it. A result counts only if the whole
 * budget would give the same.
 *
 * @param among whether there are other entries, which an error in this one must not keep from being checked
 */
record CheckJob(FoundHistories.Entry entry, CheckSettings settings, boolean among)
        implements CheckScheduler.Job<CheckJob.Outcome> {
    /** An estimate of the heap that a loaded history takes per byte of its file. */
    private static final int HEAP_PER_BYTE = 16;

    private static final int COMPRESSION_RATIO = 20;

    /** The time limit is divided by this for the first attempt, which bounds what a repetition wastes. */
    private static final int TIME_DIVISOR = 2;

    /** A stage of an explanation may get only a quarter of the time, so a slower check may have lost evidence. */
    private static final int EXPLANATION_DIVISOR = 4;

    /** What became of an entry. */
    sealed interface Outcome {}

    /**
     * The results of the runs in a source.
     *
     * @param wall the time that is left for a report
     */
    record Concluded(CheckSource source, List<CheckOutput.Checked> runs, WallBudget wall) implements Outcome {}

    /** An entry that could not be checked. The message names its path. */
    record Refused(Path path, String message) implements Outcome {
        Refused {
            message = message.contains(path.toString()) ? message : path + ": " + message;
        }
    }

    @Override
    public Outcome alone() throws IOException {
        return switch (entry) {
            case FoundHistories.Unopened(Path path, String message) -> new Refused(path, message);
            case FoundHistories.Opened(CheckSource source, boolean _) -> alone(source);
        };
    }

    private Outcome alone(CheckSource source) throws IOException {
        try {
            return check(source, settings.budgetFor(source));
        } catch (MalformedHistoryException e) {
            return new Refused(source.path(), String.valueOf(e.getMessage()));
        } catch (InputException | RunStoreException | IOException | UncheckedIOException e) {
            if (!among || e instanceof InterruptedIOException) {
                throw e;
            }
            boolean explained = e instanceof InputException || e instanceof RunStoreException;
            return new Refused(
                    source.path(),
                    explained ? String.valueOf(e.getMessage()) : source.path() + " cannot be read (" + e + ")");
        }
    }

    @Override
    public Optional<Outcome> shared(int sharers) throws IOException {
        if (!(entry instanceof FoundHistories.Opened(CheckSource source, boolean _))) {
            return Optional.of(alone());
        }
        Budget whole = settings.budgetFor(source);
        // The budget leaves half its size for the histories themselves.
        if (!fits(source.path(), whole.bytes() / 2 / sharers)) {
            return Optional.empty();
        }
        Budget share = whole.withTime(whole.time().dividedBy(TIME_DIVISOR))
                .withBytes(whole.bytes() / sharers)
                .withThreads(Math.max(1, whole.threads() / sharers));
        long start = System.nanoTime();
        Concluded concluded = check(source, share);
        boolean quick = Duration.ofNanos(System.nanoTime() - start)
                        .compareTo(share.time().dividedBy(EXPLANATION_DIVISOR))
                < 0;
        if (concluded.wall().passed() || !concluded.runs().stream().allMatch(run -> settled(run.result(), quick))) {
            return Optional.empty();
        }
        return Optional.of(new Concluded(
                source,
                concluded.runs().stream()
                        .map(CheckOutput.Checked::withoutOperations)
                        .toList(),
                concluded.wall()));
    }

    /** Returns whether more time or memory could not improve the result. */
    private static boolean settled(Result result, boolean quick) {
        return switch (result.withoutBaseline()) {
            case VALID -> true;
            case UNKNOWN -> false;
            case INVALID ->
                quick
                        && result.verdict() != Verdict.UNKNOWN
                        && result.checks().allEvidence().findAny().isPresent();
        };
    }

    /** Returns whether the history can be read twice, unlike a pipe, and probably fits into this much heap. */
    private static boolean fits(Path path, long bytes) throws IOException {
        if (path.equals(CheckSource.INPUT) || !(Files.isRegularFile(path) || Files.isDirectory(path))) {
            return false;
        }
        try (Stream<Path> files = Files.walk(path, 2, FileVisitOption.FOLLOW_LINKS)) {
            return files.mapToLong(CheckJob::uncompressedSize).sum() <= bytes / HEAP_PER_BYTE;
        }
    }

    private static long uncompressedSize(Path file) {
        return file.toFile().length() * (file.toString().endsWith("gz") ? COMPRESSION_RATIO : 1);
    }

    private Concluded check(CheckSource source, Budget limits) throws IOException {
        Optional<Checker> checker = settings.checkerFor(source);
        WallBudget wall = settings.startClock(limits);
        return new Concluded(source, new SourceChecking(source, checker, settings, limits, wall).conclude(), wall);
    }
}
