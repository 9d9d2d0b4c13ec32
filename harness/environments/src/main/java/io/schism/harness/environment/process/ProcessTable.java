package io.schism.harness.environment.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** What the operating system says about processes. Safe for several threads. */
public interface ProcessTable {
    /** The answer for a process that is not there. */
    char GONE = 'X';

    /**
     * The letter of its state, as {@code ps} shows it: {@code R}, {@code S}, … Answers {@code T} only when all threads have stopped, {@code Z} only
     * when all threads have ended, and {@link #GONE} when there is no such process.
     */
    char state(long pid);

    /** Its command line; empty when there is no such process, and for the moment in which it becomes another program. */
    String command(long pid);

    /** The one of this machine: {@code /proc}, or what {@code ps} prints. */
    static ProcessTable ofThisMachine() {
        return Files.isReadable(Path.of("/proc/self/stat")) ? new Proc() : new Ps();
    }

    /** Linux. */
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
         * The state of a process is that of its first thread, but a signal stops or ends threads one after the other. The last thread of a process
         * that ends still holds its ports and files.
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
            // ProcessHandle.info() gives up on command lines of more than a page, such as those with a class path.
            try {
                return Files.readString(root.resolve(pid + "/cmdline"), StandardCharsets.ISO_8859_1);
            } catch (IOException e) {
                return "";
            }
        }
    }

    /** Other systems of the Unix family. */
    final class Ps implements ProcessTable {
        @Override
        public char state(long pid) {
            String answer = ask("stat=", pid);
            return answer.isEmpty() ? GONE : answer.charAt(0);
        }

        @Override
        public String command(long pid) {
            return ask("command=", pid);
        }

        private static String ask(String column, long pid) {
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
