package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.Frame;
import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Copies the log of a node's containers to a file while they run. Thread-safe. */
final class LogFollower {
    private static final int MAX_PREFIX_LENGTH = 40;
    private static final Pattern PREFIX = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]{18}Z ");

    private final DockerClient client;
    private final Path file;

    /** Reads one stream after the other. */
    private final ExecutorService reader = Executors.newSingleThreadExecutor(DaemonThread.named("schism-log"));

    private @Nullable Copy following;
    private boolean closed;

    /** When the engine received the latest line that was copied. */
    private volatile Instant copiedUntil = Instant.EPOCH;

    LogFollower(DockerClient client, Path file) {
        this.client = client;
        this.file = file;
    }

    /** Copies the log of a container that has just started, until it stops. */
    synchronized void follow(String container) {
        if (!closed) {
            reader.execute(() -> copy(container, true));
        }
    }

    /**
     * Copies what remains of the log of a container, and waits a limited time for that.
     *
     * @param last whether to stop following, because the run ends
     */
    void catchUp(String container, boolean last) {
        Future<?> done;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = last;
            done = reader.submit(() -> copy(container, false));
            if (last) {
                reader.shutdown();
                Optional.ofNullable(following).ifPresent(Copy::end);
            }
        }
        try {
            done.get(ContainerLogs.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The engine may be down, and cleanup must continue regardless.
        }
    }

    private void copy(String container, boolean follow) {
        if (container.isEmpty()) {
            return;
        }
        try {
            Files.createDirectories(Objects.requireNonNull(file.getParent()));
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                    Copy copy = new Copy(out)) {
                synchronized (this) {
                    if (follow && closed) {
                        return;
                    }
                    following = follow ? copy : null;
                }
                client.logContainerCmd(container)
                        .withStdOut(true)
                        .withStdErr(true)
                        .withTimestamps(true)
                        .withFollowStream(follow)
                        .withSince((int) copiedUntil.getEpochSecond())
                        .exec(copy)
                        .awaitCompletion();
            }
        } catch (IOException | RuntimeException e) {
            // The next stream continues where this one has ended.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Copies one stream. The engine starts it at a whole second, so it may repeat lines of the previous one. */
    final class Copy extends ResultCallback.Adapter<Frame> {
        private final OutputStream out;
        private final Instant after = copiedUntil;
        private boolean repeating;

        Copy(OutputStream out) {
            this.out = out;
        }

        @Override
        public void onNext(Frame frame) {
            byte[] bytes = frame.getPayload();
            Matcher prefix = PREFIX.matcher(
                    new String(bytes, 0, Math.min(bytes.length, MAX_PREFIX_LENGTH), StandardCharsets.ISO_8859_1));
            int start = 0;
            if (prefix.lookingAt()) {
                Instant received = Instant.parse(prefix.group().strip());
                repeating = !received.isAfter(after);
                copiedUntil = Collections.max(List.of(copiedUntil, received));
                start = prefix.end();
            }
            try {
                if (!repeating) {
                    out.write(bytes, start, bytes.length - start);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Unlike the default, logs nothing, because streams are cut off routinely. */
        @Override
        public void onError(Throwable error) {
            end();
        }

        void end() {
            onComplete();
        }
    }
}
