package io.schism.cli;

import io.schism.api.spi.system.Warmup;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;

/**
 * The main class that the launcher runs to learn what belongs in the start-up cache. An AOT cache loads all of its
 * classes at every start, so only the most common commands belong in it.
 */
final class Warmups {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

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
        PrintStream out = Main.takeOverJvm();
        System.getLogger(Runtime.class.getName()).isLoggable(System.Logger.Level.DEBUG); // as System.exit does
        run(directory -> runCommands(out, directory));
        if (cluster) {
            Main.execute(out, "test", "--help");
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

    private static void runCommands(PrintStream out, Path directory) throws IOException {
        Path registers = Files.writeString(directory.resolve("registers.jsonl"), WarmupHistories.registers());
        Path set = Files.writeString(directory.resolve("set.jsonl"), WarmupHistories.set());
        Path invalid = Files.writeString(directory.resolve("invalid.jsonl"), WarmupHistories.INVALID);
        Main.execute(out, "--help");
        Main.execute(out, "check", "--model", "cas-register", registers.toString());
        Main.execute(out, "check", "--json", set.toString());
        Main.execute(out, "check", invalid.toString());
        Main.execute(out, "check", directory.toString());
    }
}
