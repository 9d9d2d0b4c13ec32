package io.schism.linux.spi.clock;

import io.schism.base.spi.file.ResourceText;
import java.io.IOException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Builds the shell commands that write to the read-only memory of a process. By default, Linux 7.1 and later let only
 * the tracer of a process do that. The program {@code seize PID PROGRAM ARGUMENT...} therefore attaches to a process
 * with {@code PTRACE_SEIZE}, and then executes {@code dd}, which remains the tracer. It has 300 bytes, needs no library,
 * and is loaded from {@code .hex} files, whose assembly sources are in the same directory.
 *
 * <p>The kernel detaches when {@code dd} exits or is killed. Since {@code dd} never waits for the process, the kernel
 * then delivers any signal that it has held back. A stopped process stays stopped, but {@code /proc} shows it as running
 * for a moment. If {@code seize} cannot attach, {@code dd} still runs, which suffices on older kernels.
 *
 * <p>Attaching to a stopped process blocks while the freezer of cgroup v1 holds that process.
 */
public final class Seize {
    /** The architectures for which the program exists, as {@code uname -m} and bash name them. */
    static final List<String> ARCHITECTURES = List.of("x86_64", "aarch64");

    private Seize() {}

    /** Returns the executable file for one of the {@link #ARCHITECTURES}. */
    static byte[] program(String architecture) {
        return HexFormat.of()
                .parseHex(ResourceText.read(Seize.class, "seize-" + architecture + ".hex")
                        .replaceAll("\\s", ""));
    }

    /** Returns a bash command that creates the program at a path, unless it is there. The shell expands the path. */
    public static String installCommand(String path) {
        return ARCHITECTURES.stream()
                .map(name -> name + ") " + print(program(name)) + ";;")
                .collect(Collectors.joining(
                        " ",
                        "{ [ -x " + path + " ] || { case $HOSTTYPE in ",
                        " esac >" + path + " && chmod 700 " + path + "; }; }"));
    }

    /** Returns a POSIX shell command that writes to the memory of a process in one call, given the program's path. */
    public static String writeCommand(String path, long pid, long address, byte[] bytes) {
        return print(bytes) + " | " + path + " " + pid + " \"$(command -v dd)\" of=/proc/" + pid + "/mem bs="
                + bytes.length + " seek=" + address + " iflag=fullblock oflag=seek_bytes conv=notrunc status=none";
    }

    /** Returns the one-line error for a command that has failed. */
    public static IOException failure(String output, int status) {
        return new IOException(
                output.isBlank()
                        ? "the tracer exited with status " + status
                        : String.join("; ", output.strip().lines().toList()));
    }

    private static String print(byte[] bytes) {
        return "echo " + Base64.getEncoder().encodeToString(bytes) + " | base64 -d";
    }
}
