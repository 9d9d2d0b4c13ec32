package io.schism.api.spi.file;

import io.schism.base.spi.text.Texts;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Sleep;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What all processes of one command share, such as {@code shrink} and its trials: a temporary directory, and the
 * console. Both belong to the first process, and end with it. Thread-safe.
 */
public final class CommandScope {
    private static final String VARIABLE = "SCHISM_COMMAND_DIRECTORY";
    private static final String CONSOLE = "console";
    private static final Duration RELAY_INTERVAL = Duration.ofMillis(500);

    private static @Nullable Path own;
    private static boolean relaying;
    private static volatile Consumer<String> printer = line -> {};

    private CommandScope() {}

    /** Returns the directory, which only this user can read. */
    public static synchronized Path directory() throws IOException {
        Optional<Path> inherited = inherited();
        if (inherited.isPresent()) {
            return inherited.get();
        }
        if (own == null) {
            own = ScratchFiles.directoryUntilExit("command");
        }
        return own;
    }

    private static Optional<Path> inherited() {
        return Optional.ofNullable(System.getenv(VARIABLE)).map(Path::of).filter(Files::isDirectory);
    }

    /** Returns the environment variables that make a child process a part of this command. */
    public static synchronized Map<String, String> forChild() throws IOException {
        Path directory = directory();
        if (directory.equals(own) && !relaying) {
            Path console = Files.createFile(directory.resolve(CONSOLE));
            relaying = true;
            var _ = DaemonThread.start("schism-console", () -> relay(console));
        }
        return Map.of(VARIABLE, directory.toString());
    }

    /** Names the console of this process. Without one, as in a JUnit test, nothing is printed. */
    public static void printWith(Consumer<String> lines) {
        printer = lines;
    }

    /** Prints a line on the console of the command's first process, which the user sees. */
    public static void announce(String text) {
        String line = Texts.blankControls(text);
        Optional<Path> directory = inherited();
        try {
            if (directory.isPresent()) {
                Files.writeString(directory.get().resolve(CONSOLE), line + "\n", StandardOpenOption.APPEND);
                return;
            }
        } catch (IOException ended) {
            // This process is on its own.
        }
        printer.accept(line);
    }

    /** A line is appended in one write, so a read ends with a whole one. */
    private static void relay(Path console) {
        try (InputStream lines = Files.newInputStream(console)) {
            while (Sleep.forTime(RELAY_INTERVAL)) {
                new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(printer);
            }
        } catch (IOException removed) {
            // Only progress is lost.
        }
    }
}
