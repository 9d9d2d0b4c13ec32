package io.schism.cli.spi.console;

import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import java.net.URI;

/**
 * A web page that shows runs while they happen, for {@code test --live}. A module adds it by listing a public
 * implementation in {@code META-INF/services/io.schism.cli.spi.console.LivePage}. Not thread-safe.
 */
public interface LivePage extends AutoCloseable {
    /**
     * Shows a run in place of the previous one. The first call starts a server on the loopback interface.
     *
     * @param run a run that has not been executed yet
     * @return the address of the page, which is the same for all runs
     */
    URI show(TestRun run);

    /** Shows the outcome of the current run. */
    void conclude(RunOutcome outcome);

    /** Stops serving the page. */
    @Override
    void close();
}
