package io.schism.cli;

import io.schism.base.spi.process.JvmOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs Schism in a separate JVM, so that a test can stop and kill it. */
public final class ForkedJvm {
    private ForkedJvm() {}

    /**
     * Starts Schism.
     *
     * @param outputFile the file that receives its standard error; standard output is discarded
     */
    static Process start(Path outputFile, String... arguments) throws IOException {
        return start(outputFile, Map.of(), arguments);
    }

    /** Starts Schism with additional environment variables. */
    public static Process start(Path outputFile, Map<String, String> environment, String... arguments)
            throws IOException {
        return processBuilder(environment, arguments)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(outputFile.toFile())
                .start();
    }

    /** Runs Schism to completion and returns its output. */
    static String output(Map<String, String> environment, String... arguments) throws IOException {
        Process process =
                processBuilder(environment, arguments).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** The exit code of a process, and its standard output and standard error combined. */
    record Result(int exit, String output) {
        static Result of(ProcessBuilder processBuilder) throws IOException, InterruptedException {
            Process process = processBuilder.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output);
        }
    }

    /** Runs Schism to completion. */
    static Result run(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        return Result.of(processBuilder(environment, arguments));
    }

    static ProcessBuilder processBuilder(Map<String, String> environment, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                // As in the launcher: the optimizing compiler and a concurrent collector take CPU from the nodes.
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=512m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder processBuilder = JvmOptions.withoutInherited(new ProcessBuilder(command));
        processBuilder.environment().putAll(environment);
        return processBuilder;
    }
}
