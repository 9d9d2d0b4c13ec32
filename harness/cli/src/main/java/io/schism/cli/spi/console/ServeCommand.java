package io.schism.cli.spi.console;

import io.schism.checkers.UsageException;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.web.LoopbackServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism serve}: serves run reports on the loopback interface until Ctrl-C. */
@Command(
        name = "serve",
        description = {
            "Browse and search runs in a web browser.",
            "The server is read-only and listens on 127.0.0.1. Press Ctrl-C to stop it."
        })
@HelpPosition(group = HelpPosition.Group.INVESTIGATE, value = 80)
public final class ServeCommand extends Subcommand {
    private static final int HIGHEST_PORT = 65_535;

    @Option(
            names = "--runs",
            paramLabel = "DIR",
            defaultValue = "runs",
            description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Option(
            names = "--port",
            paramLabel = "N",
            defaultValue = "8080",
            description = "Port to listen on; 0 for any free port (default: 8080).")
    private int port = 8080;

    @Override
    public Integer call() throws InterruptedException {
        if (port < 0 || port > HIGHEST_PORT) {
            throw new UsageException("--port (" + port + ") must be between 0 and " + HIGHEST_PORT);
        }
        if (Files.exists(runs) && !Files.isDirectory(runs)) {
            throw new UsageException("--runs (" + runs + ") is a file; specify the directory that contains the runs");
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--runs") && !Files.exists(runs)) {
            throw new UsageException(
                    "--runs (" + runs + ") does not exist; specify the directory that contains the runs");
        }
        CountDownLatch stopRequested = new CountDownLatch(1);
        try (Interrupts interrupts = Interrupts.handledBy(stopRequested::countDown);
                var server = LoopbackServer.ofRuns(RunStore.at(runs), port)) {
            PrintWriter out = out();
            out.println("serving " + runs + " at " + server.address() + " (press Ctrl-C to stop)");
            out.flush();
            stopRequested.await();
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        return ExitCode.VALID.number();
    }
}
