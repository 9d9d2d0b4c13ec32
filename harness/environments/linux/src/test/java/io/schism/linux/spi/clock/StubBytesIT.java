package io.schism.linux.spi.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that the checked-in machine code matches its assembly source. Needs binutils. */
@Timeout(60)
class StubBytesIT {
    @ParameterizedTest
    @CsvSource({"X86_64, x86_64", "AARCH64, aarch64"})
    void hexFilesMatchAssembledSources(Stub stub, String architecture, @TempDir Path directory) throws Exception {
        String tools = architecture + "-linux-gnu-";
        assumeTrue(isOnPath(tools + "as"), "needs " + tools + "as (Debian: binutils, binutils-aarch64-linux-gnu)");
        copy("seize-header.s", directory);

        assertThat(assemble(architecture + ".s", tools, directory)).isEqualTo(stub.code());
        assertThat(assemble("seize-" + architecture + ".s", tools, directory)).isEqualTo(Seize.program(architecture));
    }

    private static void copy(String source, Path directory) throws IOException {
        try (InputStream in = Stub.class.getResourceAsStream(source)) {
            Files.copy(in, directory.resolve(source));
        }
    }

    private static byte[] assemble(String source, String tools, Path directory) throws Exception {
        copy(source, directory);
        run(directory, tools + "as", "-o", "stub.o", source);
        run(directory, tools + "objcopy", "-O", "binary", "-j", ".text", "stub.o", "stub.bin");
        return Files.readAllBytes(directory.resolve("stub.bin"));
    }

    private static boolean isOnPath(String program) {
        for (String directory : System.getenv("PATH").split(":")) {
            if (Files.isExecutable(Path.of(directory, program))) {
                return true;
            }
        }
        return false;
    }

    private static void run(Path directory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
    }
}
