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
     * Exercises the code of the archive that the argument names: {@code cli}, {@code cluster} or {@code nodes}. Leaves
     * its files in the working directory. Halts with status 0, even if a step fails or hangs.
     */
    public static void main(String[] arguments) throws InterruptedException {
        DaemonThread.start("schism-warmup", () -> runAll(arguments[0])).join(TIMEOUT.toMillis());
        Runtime.getRuntime().halt(0);
    }

    private static void runAll(String archive) {
        switch (archive) {
            case "nodes" -> runPlugins(true);
            case "cluster" -> {
                run(Warmups::runCommands);
                run(directory -> execute("test", "--help"));
                run(Warmups::runTest);
                runPlugins(false);
            }
            default -> run(Warmups::runCommands);
        }
    }

    private static void runPlugins(boolean ofNodes) {
        for (Warmup warmup : ServiceLoader.load(Warmup.class)) {
            if (warmup.isOfNodes() == ofNodes) {
                run(warmup);
            }
        }
    }

    private static void run(Warmup warmup) {
        try {
            warmup.run(Files.createTempDirectory(Path.of("").toAbsolutePath(), "warmup"));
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

    /** Tests the default system on the fewest nodes that exchange messages. */
    private static void runTest(Path directory) {
        execute("test", "--nodes=2", "--time-limit=1s", "--faults=partition", "--runs=" + directory);
    }

    private static void execute(String... arguments) {
        Main.commandLineFor(List.of(arguments)).execute(arguments);
    }
}
