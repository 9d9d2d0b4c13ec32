package io.schism.docker.internal.sidecar;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The binary standard streams of a program in a container, carried by {@code docker exec}. Thread-safe. */
public final class ExecStreams implements AutoCloseable {
    private final QueuedInput toProgram = new QueuedInput(true);
    private final QueuedInput fromProgram = new QueuedInput(false);
    private final CompletableFuture<Boolean> responded = new CompletableFuture<>();
    private final Frames connection;

    /** Starts a shell command without waiting for it. {@code errors} receives its standard error, in pieces. */
    public ExecStreams(DockerClient client, String container, String command, Consumer<String> errors) {
        String exec = client.execCreateCmd(container)
                .withAttachStdin(true)
                .withAttachStdout(true)
                .withAttachStderr(true)
                .withCmd("bash", "-c", command)
                .exec()
                .getId();
        connection = client.execStartCmd(exec).withStdIn(toProgram).exec(new Frames(errors));
    }

    /** Returns the program's standard output, for a single reader. */
    public InputStream stdout() {
        return fromProgram;
    }

    /** Returns the program's standard input. Writes never block. */
    public OutputStream stdin() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                toProgram.add(new byte[] {(byte) value});
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                toProgram.add(Arrays.copyOfRange(bytes, offset, offset + length));
            }
        };
    }

    /** Waits until the program writes to its standard output. Returns false if it exits or the time runs out. */
    boolean awaitOutput(Duration timeout) {
        return responded
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Ends both streams. Idempotent. */
    @Override
    public void close() {
        toProgram.close();
        connection.onComplete();
    }

    private final class Frames extends ResultCallback.Adapter<Frame> {
        private final Consumer<String> errors;

        Frames(Consumer<String> errors) {
            this.errors = errors;
        }

        @Override
        public void onNext(Frame frame) {
            if (frame.getStreamType() == StreamType.STDERR) {
                errors.accept(new String(frame.getPayload(), StandardCharsets.UTF_8));
            } else {
                fromProgram.add(frame.getPayload().clone()); // docker-java reuses its buffer
                responded.complete(true);
            }
        }

        @Override
        public void onError(Throwable error) {
            onComplete();
        }

        @Override
        public void onComplete() {
            fromProgram.close();
            responded.complete(false);
            try {
                close();
            } catch (IOException e) {
                // The connection is already unusable, and cleanup must continue.
            }
        }
    }
}
