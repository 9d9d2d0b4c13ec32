package io.schism.core.spi.run;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.UsageException;
import io.schism.checkers.history.FaultPeriod;
import io.schism.core.spi.options.Jobs;
import io.schism.results.RunInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.Consumer;

/** A {@link Replayer} of schedules that can also search for one that fails like a real-time run. */
public interface ScheduleSearch {
    /**
     * What is known about the failure of a real-time run.
     *
     * @param guarantee the violated guarantee, as {@code Fingerprint.guarantee} names it
     * @param known whether a known bug explains it; otherwise a failure that the reference build has too does not match
     * @param functions the kinds of request in the counterexample
     * @param faults the faults that preceded it
     */
    record Clues(RunInfo run, String guarantee, boolean known, Set<String> functions, List<FaultPeriod> faults) {}

    /**
     * A shrunk schedule.
     *
     * @param violation what went wrong, in one sentence
     * @param replays for each of its replays, whether that was the same
     */
    record Found(Path file, int steps, String violation, List<Boolean> replays) {}

    /** Returns a new instance of the installed one, if there is any. */
    static Optional<ScheduleSearch> installed() {
        return ServiceLoader.load(Replayer.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(ScheduleSearch.class::isInstance)
                .map(ScheduleSearch.class::cast)
                .findFirst();
    }

    /**
     * Searches with the program and the settings of a run, which the user must trust.
     *
     * @param runs the directory for the run of the search
     * @param limit the time for searching; shrinking can take as long again
     * @param started receives a thread-safe action that stops the search
     * @return empty if no episode violated the same guarantee
     * @throws UsageException if the system or its settings rule out lock-step; the message is one line
     */
    Optional<Found> search(
            DatabaseProvider system, Clues clues, Path runs, Duration limit, Jobs jobs, Consumer<Runnable> started)
            throws IOException;
}
