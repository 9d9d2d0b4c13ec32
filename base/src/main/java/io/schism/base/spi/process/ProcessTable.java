package io.schism.base.spi.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Queries the operating system for the state of processes. Thread-safe. */
public interface ProcessTable {
    /** The state of a process that does not exist. */
    char GONE = 'X';

    /**
     * Returns the state letter that {@code ps} shows, such as {@code R} or {@code S}. Returns {@code T} only if all
     * threads have stopped, {@code Z} only if all threads have exited, and {@link #GONE} if the process does not exist.
     */
    char state(long pid);

    /** Returns the command line. It is empty if the process does not exist, and briefly during an exec. */
    String command(long pid);

    /** Returns the process table of this machine, backed by {@code /proc} if available and by {@code ps} otherwise. */
    static ProcessTable ofThisMachine() {
        return Files.isReadable(Path.of("/proc/self/stat")) ? new Proc() : new Ps();
    }

    /** The implementation for Linux. */
    final class Proc implements ProcessTable {
        private final Path root;

        Proc() {
            this(Path.of("/proc"));
        }

        Proc(Path root) {
            this.root = root;
        }

        @Override
        public char state(long pid) {
            Path process = root.resolve(Long.toString(pid));
            char main = letter(process);
            return main == 'T' || main == 'Z' ? ofAllThreads(process, main) : main;
        }

        /**
         * Returns the main thread's state letter, {@code main}, if all threads are in that state, otherwise the state
         * of a thread that is not. The kernel reports the main thread's state for the process, but a signal stops or
         * kills threads one at a time, and the last thread of an exiting process still holds its ports and files.
         */
        private static char ofAllThreads(Path process, char main) {
            try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
                for (Path thread : threads) {
                    char letter = letter(thread);
                    if (letter != main && letter != GONE) {
                        return letter;
                    }
                }
                return main;
            } catch (IOException | DirectoryIteratorException e) {
                return GONE;
            }
        }

        private static char letter(Path task) {
            try {
                String stat = Files.readString(task.resolve("stat"), StandardCharsets.ISO_8859_1);
                // The second field is the program's name in parentheses, which may contain parentheses itself.
                char letter = stat.charAt(stat.lastIndexOf(')') + 2);
                return letter == 't' ? 'T' : letter; // stopped by a debugger
            } catch (IOException e) {
                return GONE;
            }
        }

        @Override
        public String command(long pid) {
            // ProcessHandle.info() fails on command lines longer than a page, such as those with a class path.
            try {
                return Files.readString(root.resolve(pid + "/cmdline"), StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                return "";
            }
        }
    }

    /** The implementation for other Unix systems. */
    final class Ps implements ProcessTable {
        @Override
        public char state(long pid) {
            String output = runPs("stat=", pid);
            if (!output.isEmpty()) {
                return output.charAt(0);
            }
            // A ps that fails or times out must not look like a crash of the process.
            return ProcessHandle.of(pid).isPresent() ? 'R' : GONE;
        }

        @Override
        public String command(long pid) {
            return runPs("command=", pid);
        }

        private static String runPs(String column, long pid) {
            try {
                ProcessBuilder ps = new ProcessBuilder("ps", "-ww", "-o", column, "-p", Long.toString(pid))
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
                return Subprocess.run(Duration.ofSeconds(10), ps).output().strip();
            } catch (IOException e) {
                return "";
            }
        }
    }
}
