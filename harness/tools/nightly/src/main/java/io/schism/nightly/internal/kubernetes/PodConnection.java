package io.schism.nightly.internal.kubernetes;

import io.schism.base.spi.thread.DaemonThread;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** One {@code kubectl exec} process, and the thread that runs a {@link ShardClient} over it. Thread-safe. */
final class PodConnection {
    /** A connection that carries nothing for this long is considered broken. A probe is the longest pause. */
    private static final Duration SILENCE_TIMEOUT = PodSession.PROBE_TIMEOUT.multipliedBy(2);

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

    private final Process kubectl;
    private final CompletableFuture<String> errors;
    /** Completes when the connection has ended, with the reason if it broke. */
    private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();

    private volatile long lastActivityNanos = System.nanoTime();

    /** Connects to a pod in the background, for good or for one poll, and calls {@code onEnd} afterwards. */
    PodConnection(Kubectl cluster, String pod, ShardClient client, boolean stays, Runnable onEnd) {
        kubectl = cluster.start(
                "exec",
                "--stdin",
                "--container=" + Manifests.CONTAINER,
                pod,
                "--",
                "schism",
                "nightly",
                "pod",
                "--connect");
        errors = Kubectl.readAsync(kubectl.getErrorStream())
                .exceptionally(exceeded -> String.valueOf(exceeded.getMessage()));
        var _ = DaemonThread.start("schism-pod-" + pod, () -> {
            try {
                ended.complete(follow(client, stays));
            } catch (RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
            onEnd.run();
        });
    }

    private Optional<String> follow(ShardClient client, boolean stays) {
        IOException broken;
        try {
            client.follow(
                    new PodProtocol(
                            kubectl.getInputStream(),
                            kubectl.getOutputStream(),
                            () -> lastActivityNanos = System.nanoTime()),
                    stays);
            return Optional.empty();
        } catch (IOException e) {
            broken = e;
        } finally {
            closeInputAndAwaitExit();
        }
        String message = errors.completeOnTimeout("", EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        return Optional.of(message.isBlank() ? broken.toString() : Kubectl.reason(message));
    }

    /** Lets kubectl deliver the last message before it is killed. */
    private void closeInputAndAwaitExit() {
        try {
            kubectl.getOutputStream().close();
        } catch (IOException exited) {
            // There is nothing left to deliver it to.
        }
        var _ = kubectl.onExit()
                .completeOnTimeout(kubectl, EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        kill();
    }

    /** Returns whether the connection is still in use. Breaks it if it has been silent for too long. */
    boolean isOpen() {
        breakIfSilentFor(SILENCE_TIMEOUT);
        return !ended.isDone();
    }

    /** Breaks the connection if it has carried nothing for some time. Does not wait for its end. */
    void breakIfSilentFor(Duration time) {
        if (System.nanoTime() - lastActivityNanos > time.toNanos()) {
            kill();
        }
    }

    /**
     * Waits for the connection to end, and returns the reason if it broke.
     *
     * @throws RuntimeException what the client has thrown
     */
    Optional<String> awaitEnd() {
        try {
            return ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /** Breaks the connection, and waits until the client has stopped writing files. */
    void close() {
        kill();
        var _ = ended.exceptionally(reportedElsewhere -> Optional.empty()).join();
    }

    /** Also kills descendants, since kubectl may be a wrapper script whose child would keep the streams open. */
    private void kill() {
        kubectl.descendants().forEach(ProcessHandle::destroyForcibly);
        kubectl.toHandle().destroyForcibly();
    }
}
