package io.schism.harness.commands;

import io.schism.harness.environment.process.JvmOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs Schism in a separate JVM, so that a test can stop and kill it. */
final class OwnJvm {
    private OwnJvm() {}

    /**
     * Starts Schism.
     *
     * @param told the file that receives its output
     */
    static Process start(Path told, String... arguments) throws IOException {
        return start(told, Map.of(), arguments);
    }

    /** Starts Schism with additional environment variables. */
    static Process start(Path told, Map<String, String> environment, String... arguments) throws IOException {
        return program(environment, arguments)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(told.toFile())
                .start();
    }

    /** Runs Schism to completion and returns its output. */
    static String output(Map<String, String> environment, String... arguments) throws IOException {
        Process process =
                program(environment, arguments).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /** The exit code of a process, and its standard output and standard error combined. */
    record Result(int exit, String output) {
        static Result of(ProcessBuilder program) throws IOException, InterruptedException {
            Process process = program.redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output);
        }
    }

    /** Runs Schism to completion. */
    static Result run(Map<String, String> environment, String... arguments) throws IOException, InterruptedException {
        return Result.of(program(environment, arguments));
    }

    private static ProcessBuilder program(Map<String, String> environment, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                JvmOptions.ALLOW_NATIVE_ACCESS,
                JvmOptions.ALLOW_UNSAFE,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder program = new ProcessBuilder(command);
        program.environment().putAll(environment);
        return program;
    }
}
