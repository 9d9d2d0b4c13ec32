package io.schism.cli;

import io.schism.api.spi.system.Warmup;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;

/** The main class that the launcher runs to learn which classes belong in the class-data archive. */
final class Warmups {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String HISTORY = """
            {"type":"invoke","process":0,"f":"write","key":0,"value":1,"time":1000}
            {"type":"ok","process":0,"f":"write","key":0,"value":1,"time":2000}
            {"type":"invoke","process":1,"f":"cas","key":0,"value":[1,2],"time":3000}
            {"type":"info","process":1,"f":"cas","key":0,"value":[1,2],"time":4000}
            {"type":"invoke","process":0,"f":"write","key":1,"value":1,"time":5000}
            {"type":"ok","process":0,"f":"write","key":1,"value":1,"time":6000}
            {"type":"invoke","process":2,"f":"read","key":0,"value":null,"time":7000}
            {"type":"ok","process":2,"f":"read","key":0,"value":%d,"time":8000}
            """;

    private Warmups() {}

    /**
     * Runs a few commands and, given the argument {@code cluster}, every {@link Warmup}. Halts with status 0, even if
     * one of them fails or hangs.
     */
    public static void main(String[] arguments) throws InterruptedException {
        boolean cluster = List.of(arguments).contains("cluster");
        DaemonThread.start("schism-warmup", () -> runAll(cluster)).join(TIMEOUT.toMillis());
        Runtime.getRuntime().halt(0);
    }

    private static void runAll(boolean cluster) {
        run(Warmups::runCommands);
        if (cluster) {
            run(directory -> execute("test", "--help"));
            ServiceLoader.load(Warmup.class).forEach(Warmups::run);
        }
    }

    private static void run(Warmup warmup) {
        try {
            warmup.run(Files.createTempDirectory("warmup"));
        } catch (Exception e) {
            System.err.println("schism: a warm-up failed with " + e);
        }
    }

    /** Checks a valid and an invalid history. */
    private static void runCommands(Path directory) throws IOException {
        Path valid = Files.writeString(directory.resolve("valid.jsonl"), HISTORY.formatted(2));
        Path invalid = Files.writeString(directory.resolve("invalid.jsonl"), HISTORY.formatted(3));
        execute("check", valid.toString());
        execute("check", "--model", "cas-register", "--json", valid.toString());
        execute("check", invalid.toString());
    }

    private static void execute(String... arguments) {
        Main.commandLineFor(List.of(arguments)).execute(arguments);
    }
}
