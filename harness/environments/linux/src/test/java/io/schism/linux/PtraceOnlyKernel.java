package io.schism.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Stands in for a kernel that lets only the tracer of a process write to its code, the default since Linux 7.1. */
public final class PtraceOnlyKernel {
    /** A shell command that prints {@link #REFUSAL} where the stand-in is active. It changes nothing elsewhere. */
    public static final String UNTRACED_WRITE = "(read -r range _ </proc/$$/maps; start=$((0x${range%-*}));"
            + " LC_ALL=C dd if=/proc/$$/mem of=/proc/$$/mem bs=1 count=1 skip=$start seek=$start conv=notrunc 2>&1;"
            + " true)";

    public static final String REFUSAL = "Input/output error";

    private PtraceOnlyKernel() {}

    /** Compiles the library for {@code LD_PRELOAD} into a directory. Skips the test without a compiler. */
    public static Path library(Path directory) throws IOException {
        Requires.program("gcc", "gcc");
        Path source = Files.writeString(
                directory.resolve("ptrace-only-kernel.c"),
                ResourceText.read(PtraceOnlyKernel.class, "ptrace-only-kernel.c"));
        Path library = directory.resolve("ptrace-only-kernel.so");
        Subprocess.Result gcc = Subprocess.run(
                Duration.ofMinutes(1),
                "gcc",
                "-std=c23",
                "-shared",
                "-fPIC",
                "-o",
                library.toString(),
                source.toString());
        assertThat(gcc.exitCode()).as(gcc.output()).isZero();
        return library;
    }
}
