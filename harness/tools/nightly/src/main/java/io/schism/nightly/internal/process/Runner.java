package io.schism.nightly.internal.process;

import io.schism.nightly.internal.process.RunProcess.ProcessOutcome;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Executes the commands of a campaign, one at a time. Only {@link #stop} is thread-safe. */
public interface Runner {
    /**
     * Runs a command to its end. Call {@link #recorded} once the outcome is stored.
     *
     * @param arguments the subcommand, and its arguments that are not part of the test
     */
    ProcessOutcome run(List<String> arguments, TestSpec test);

    /**
     * Awaits the run that a killed process has started here, and returns its outcome. Starts nothing.
     *
     * @return empty if there is no such run, or if it started before this time or was killed too
     */
    Optional<ProcessOutcome> adopt(Instant notBefore);

    /** Returns a runner for another job, with the same directory of runs and its own one for other files. */
    Runner sibling(Path directory);

    /** Confirms that the last outcome is stored, so that a resumed campaign does not receive it again. */
    void recorded();

    /** Sets whether runs stop at their first violation, which is the default. */
    void failFast(boolean enabled);

    /** Sets after how long each of the following runs is asked to stop. It then checks its partial history. */
    void stopAfter(Duration limit);

    /** Returns whether the last run reached the limit of {@link #stopAfter} and then ended without being killed. */
    boolean cutShort();

    /** Returns whether the last run ended with a usage error, which is then the reason of its outcome. */
    boolean rejectedArguments();

    /** Returns the file with the stack trace if the last run ended because the user's adapter failed. */
    Optional<Path> adapterError();

    /** Returns the JSON that the last run has printed; empty if it printed none. */
    <T> Optional<T> printed(Class<T> type);

    /** Stops the current run, which still checks its partial history. */
    void stop();
}
