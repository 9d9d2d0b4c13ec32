package io.schism.harness.environment.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Frame;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Reads container logs from the engine. A read that times out returns the output received so far. */
final class ContainerLogs {
    /** Timeout for reading one log. */
    static final int TIMEOUT_SECONDS = 20;

    private static final int ALL = Integer.MAX_VALUE;

    private ContainerLogs() {}

    /** Returns the last lines of the log. If the engine fails, returns the output received so far. */
    static String tail(DockerClient client, String container, int lines) {
        StringBuilder text = new StringBuilder();
        try {
            read(client, container, lines, bytes -> text.append(new String(bytes, StandardCharsets.UTF_8)));
        } catch (DockerException e) {
            return text.toString().stripTrailing();
        }
        return text.toString().stripTrailing();
    }

    /**
     * Returns the whole log without leading and trailing whitespace. Throws {@link DockerException} if the engine
     * fails.
     */
    static String all(DockerClient client, String container) {
        StringBuilder text = new StringBuilder();
        read(client, container, ALL, bytes -> text.append(new String(bytes, StandardCharsets.UTF_8)));
        return text.toString().strip();
    }

    /** Appends the whole log to {@code container.log} in the directory, which is created if necessary. */
    static void save(DockerClient client, String container, Path directory) {
        try {
            Files.createDirectories(directory);
            try (OutputStream out = Files.newOutputStream(
                    directory.resolve("container.log"), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                read(client, container, ALL, bytes -> {
                    try {
                        out.write(bytes);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
            }
        } catch (IOException | RuntimeException ignored) {
            return; // the engine may be down; cleanup must continue regardless
        }
    }

    private static void read(DockerClient client, String container, int lines, Consumer<byte[]> sink) {
        if (container.isEmpty()) {
            return;
        }
        ResultCallback.Adapter<Frame> frames = new ResultCallback.Adapter<>() {
            @Override
            public void onNext(Frame frame) {
                sink.accept(frame.getPayload());
            }
        };
        try (frames) {
            var command = client.logContainerCmd(container).withStdOut(true).withStdErr(true);
            (lines == ALL ? command.withTailAll() : command.withTail(lines)).exec(frames);
            frames.awaitCompletion(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            return; // keep the output received so far
        }
    }
}
