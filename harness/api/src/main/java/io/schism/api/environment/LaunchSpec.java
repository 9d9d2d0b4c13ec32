package io.schism.api.environment;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Describes how to start the process of a node.
 *
 * @param command the program and its arguments
 * @param environment variables to add to the inherited environment, which lacks the proxy settings and the JVM options
 *     of the harness, such as {@code JAVA_TOOL_OPTIONS}
 * @param files local files that the process reads; containers get copies at the same paths
 * @param stdioHandler a handler that takes over stdin, stdout and stderr once the process has started, and must read
 *     both outputs to EOF. If empty, stdin is closed and the output goes to the log. Supported only for local nodes.
 */
public record LaunchSpec(
        List<String> command,
        Map<String, String> environment,
        List<Path> files,
        Optional<Consumer<Process>> stdioHandler) {
    public LaunchSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        files = List.copyOf(files);
    }

    /** Describes a process without a stdio handler. */
    public LaunchSpec(List<String> command, Map<String, String> environment, List<Path> files) {
        this(command, environment, files, Optional.empty());
    }

    /** Describes a process that has no stdio handler and reads no local files. */
    public LaunchSpec(List<String> command, Map<String, String> environment) {
        this(command, environment, List.of());
    }
}
