package io.schism.core.spi.run;

import io.schism.base.spi.file.Owned;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.core.spi.run.Replayer.Finding;
import io.schism.core.spi.run.Replayer.Recording;
import io.schism.core.spi.run.Replayer.Trial;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.TrialLine;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Plays the recordings of one command, such as {@code replay}, {@code shrink} or {@code bisect}. Its
 * {@linkplain TrialSeries series} share a time budget, the progress output, and a log from which a later command
 * resumes. Thread-safe.
 */
public final class TrialRunner {
    private static final StoredFormat<Logged> LOGGED = TrialLine.FORMAT.as(Logged::of, Logged::line);

    private final Consumer<String> progress;
    private final Optional<Duration> budget;
    private final Optional<Path> log;
    private final long startNanos = System.nanoTime();
    private final List<Recording> playing = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    /** A line of the log. */
    private record Logged(String key, Trial trial) {
        static Logged of(TrialLine line) {
            return new Logged(
                    line.key(),
                    new Trial(
                            StoredFormat.constant(Finding.class, line.finding()),
                            StoredJson.verdict(line.verdict()),
                            line.reason(),
                            Optional.of(line.divergence()).filter(text -> !text.isEmpty()),
                            Optional.empty(),
                            List.of(),
                            line.details()));
        }

        TrialLine line() {
            return new TrialLine(
                    key,
                    StoredFormat.nameOf(trial.finding()),
                    trial.verdict().id(),
                    trial.reason(),
                    trial.divergence().orElse(""),
                    trial.directory().map(Path::toString).orElse(""),
                    trial.details());
        }
    }

    /**
     * Starts the clock of the budget.
     *
     * @param progress receives a line for each trial
     * @param budget the time within which the load of every trial must end; empty for no limit
     * @param log the file that has the trials of earlier commands, and receives those of this one
     */
    public TrialRunner(Consumer<String> progress, Optional<Duration> budget, Optional<Path> log) {
        this.progress = progress;
        this.budget = budget;
        this.log = log;
    }

    /**
     * Returns a series that plays a recording on a build, starting with its logged trials. Playing throws a
     * {@link UsageException} if the binary, a setting or an option is rejected.
     *
     * @param key identifies the recording and the build in the log
     * @param label starts each line of progress
     */
    public synchronized TrialSeries<Trial> series(
            String key, String label, Recording recording, Optional<String> binary) {
        TrialSeries<Trial> series = new TrialSeries<>(
                number -> play(key, "%s %2d".formatted(label, number), recording, binary),
                Trial::finding,
                TrialSeries.MAX_INCONCLUSIVE);
        log.stream()
                .flatMap(file -> JsonLines.read(file, LOGGED).stream())
                .filter(logged -> logged.key.equals(key))
                .forEach(logged -> series.restore(logged.trial()));
        return series;
    }

    private Optional<Trial> play(String key, String label, Recording recording, Optional<String> binary) {
        playing.add(recording);
        try {
            return playWithinBudget(key, label, recording, binary);
        } finally {
            playing.remove(recording);
        }
    }

    private Optional<Trial> playWithinBudget(String key, String label, Recording recording, Optional<String> binary) {
        long start = System.nanoTime();
        if (stopped || !hasTimeFor(recording.duration())) {
            return Optional.empty();
        }
        Trial trial = recording.play(binary);
        if (!stopped || trial.finding() == Finding.FAILED) { // a trial that was cut short proves nothing else
            append(new Logged(key, trial));
        }
        progress.accept("%s %4d s  %s"
                .formatted(label, TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start), trial.describe()));
        return Optional.of(trial);
    }

    /** Returns whether this much of the budget is left. */
    public boolean hasTimeFor(Duration needed) {
        Duration end = needed.plusNanos(System.nanoTime() - startNanos);
        return budget.filter(limit -> end.compareTo(limit) > 0).isEmpty();
    }

    private synchronized void append(Logged trial) {
        log.ifPresent(file -> JsonLines.add(file, LOGGED.write(trial)));
    }

    /** Ends the current trials, and starts no other. */
    public void stop() {
        stopped = true;
        DaemonThread.forEach("schism-stop", playing, Recording::stop);
    }

    public boolean stopped() {
        return stopped;
    }

    /** Deletes the log, so that the next command starts afresh. */
    public void forget() {
        log.ifPresent(file -> {
            try {
                Owned.recognized(file, own -> JsonLines.readFirst(own, LOGGED).isPresent())
                        .delete();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + file, e);
            }
        });
    }
}
