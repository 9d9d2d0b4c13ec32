package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.process.Subprocess;
import io.schism.base.spi.text.BoundedInput;
import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.LimitExceededException;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.JsonNode;

/**
 * Runs {@code kubectl}, which brings the user's contexts and login plug-ins. Immutable.
 *
 * @param program the command that starts kubectl
 * @param context the kubeconfig context; empty for the current one, or for the service account of a pod
 * @param namespace the namespace; empty for that of the context
 */
record Kubectl(List<String> program, String context, String namespace) {
    /** Enforced by killing kubectl, because {@code --request-timeout} disables its in-cluster configuration. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The permissions that the caller needs, as arguments of {@code kubectl auth can-i}. */
    private static final List<String> PERMISSIONS = List.of(
            "create jobs.batch",
            "list jobs.batch",
            "delete jobs.batch",
            "get pods",
            "list pods",
            "create pods --subresource=exec");

    /** The Role of a scheduled campaign lacks it, because that campaign uses a Secret that exists. */
    private static final String CREATE_SECRETS = "create secrets";

    record Result(int exitCode, String output, String errors) {}

    /** Returns a copy that keeps to the current context and its namespace, even if the user switches them later. */
    Kubectl pinned() {
        Result config = run("", "config", "view", "--minify", "--output=json");
        if (config.exitCode() != 0) {
            return this; // there is no kubeconfig in a pod
        }
        JsonNode current = parse(config.output()).at("/contexts/0");
        return new Kubectl(
                program,
                current.path("name").asString(context),
                namespace.isEmpty() ? current.at("/context/namespace").asString("default") : namespace);
    }

    /**
     * Checks that the cluster is reachable and that the user may do everything that a campaign needs, so that nothing
     * is created that could not be removed.
     *
     * @throws EnvironmentException otherwise
     */
    void requireAccess(boolean createsSecret) {
        List<String> needed = new ArrayList<>(PERMISSIONS);
        if (createsSecret) {
            needed.add(CREATE_SECRETS);
        }
        List<String> denied = new ArrayList<>();
        for (String permission : needed) {
            Result result = run("", ("auth can-i " + permission).split(" "));
            if (result.output().startsWith("no")) {
                denied.add(permission.replace(" --subresource=", "/"));
            } else if (result.exitCode() != 0) {
                throw new EnvironmentException("cannot reach Kubernetes (" + reason(result.errors())
                        + "); check that kubectl get pods works, or choose a cluster with --context");
            }
        }
        if (!denied.isEmpty()) {
            throw new EnvironmentException("you may not " + String.join(", ", denied) + " in " + describe()
                    + "; ask for "
                    + (denied.contains(CREATE_SECRETS) ? "that permission" : "the Role that --dry-run prints")
                    + ", or choose another --namespace");
        }
    }

    /** Describes where the commands go, such as {@code namespace ci of context staging}. */
    String describe() {
        return (namespace.isEmpty() ? "the current namespace" : "namespace " + namespace)
                + (context.isEmpty() ? "" : " of context " + context);
    }

    /**
     * Returns the objects that {@code kubectl get} lists.
     *
     * @throws EnvironmentException if the command fails
     */
    JsonNode list(String kinds, String selectorOption) {
        return parse(require("list " + kinds, "", "get", kinds, selectorOption, "--output=json"))
                .path("items");
    }

    /**
     * Runs a command and returns its output.
     *
     * @param action what the command does, for the error message
     * @throws EnvironmentException if the command fails
     */
    String require(String action, String input, String... arguments) {
        Result result = run(input, arguments);
        if (result.exitCode() != 0) {
            throw new EnvironmentException("cannot " + action + " in " + describe() + ": " + reason(result.errors()));
        }
        return result.output();
    }

    /** Starts a command whose streams the caller reads and writes. */
    Process start(String... arguments) {
        List<String> command = new ArrayList<>(program);
        if (!context.isEmpty()) {
            command.add("--context=" + context);
        }
        if (!namespace.isEmpty()) {
            command.add("--namespace=" + namespace);
        }
        command.addAll(List.of(arguments));
        try {
            return new ProcessBuilder(command).start();
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot start " + program.get(0) + "; install it and put it on the PATH, as described at"
                            + " https://kubernetes.io/docs/tasks/tools/",
                    e);
        }
    }

    private Result run(String input, String... arguments) {
        return run(TIMEOUT, input, arguments);
    }

    /** Runs a command. The timeout covers its input, its output and its exit; the exit code is -1 if it expires. */
    Result run(Duration timeout, String input, String... arguments) {
        Process process = start(arguments);
        CompletableFuture<String> output = readAsync(process.getInputStream());
        CompletableFuture<String> errors = readAsync(process.getErrorStream());
        CompletableFuture<Result> result = output.thenCombine(process.onExit(), (text, exited) -> text)
                .thenCombine(errors, (text, error) -> new Result(process.exitValue(), text, error))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        for (CompletableFuture<String> stream : List.of(output, errors)) {
            var _ = stream.exceptionally(exceeded -> {
                result.completeExceptionally(exceeded);
                return "";
            });
        }
        // The write blocks once the pipe is full, for as long as kubectl does not read.
        var _ = DaemonThread.start("schism-kubectl", () -> {
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            } catch (IOException exitedEarly) {
                // Its exit code and error message say why.
            }
        });
        try {
            return result.join();
        } catch (CompletionException e) {
            Subprocess.kill(process);
            return new Result(
                    -1,
                    "",
                    e.getCause() instanceof LimitExceededException exceeded
                            ? String.valueOf(exceeded.getMessage())
                            : "kubectl did not respond within " + timeout.toSeconds() + " s");
        }
    }

    /** Reads a stream to its end on another thread. The result is empty if reading fails, and a {@link LimitExceededException} if there is too much. */
    static CompletableFuture<String> readAsync(InputStream stream) {
        CompletableFuture<String> text = new CompletableFuture<>();
        var _ = DaemonThread.start("schism-kubectl", () -> {
            try {
                text.complete(BoundedInput.text(stream, InputLimit.PROGRAM_OUTPUT, "the output of kubectl"));
            } catch (LimitExceededException e) {
                text.completeExceptionally(e);
            } catch (IOException closed) {
                text.complete("");
            }
        });
        return text;
    }

    /** Returns the line of kubectl's error output that says what went wrong. */
    static String reason(String errors) {
        return lastLine(errors.replaceAll("(?m)^command terminated with exit code \\d+$", ""))
                .map(line -> line.replaceFirst("^(error|Error from server( \\(\\w+\\))?): ", ""))
                .orElse("kubectl gave no reason");
    }

    static Optional<String> lastLine(String text) {
        return text.lines().map(String::strip).filter(line -> !line.isEmpty()).reduce((first, last) -> last);
    }

    private static JsonNode parse(String text) {
        try {
            return Json.plainMapper().readTree(text);
        } catch (JacksonException e) {
            throw new EnvironmentException("kubectl printed something other than JSON: " + JsonStreams.problem(e), e);
        }
    }
}
