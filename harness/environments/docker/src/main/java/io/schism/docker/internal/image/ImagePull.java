package io.schism.docker.internal.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.PullImageResultCallback;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.PullResponseItem;
import io.schism.api.environment.EnvironmentException;
import io.schism.linux.spi.image.ImageSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.testcontainers.utility.TestcontainersConfiguration;

/** Pulls images with time limits. Stateless. */
public final class ImagePull {
    /** The time limit for a whole pull. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private ImagePull() {}

    /**
     * Pulls an image. Returns why that failed, or empty if it did not. An image of Docker Hub comes from the mirror that
     * Testcontainers is configured with, if any, and gets its own name too.
     *
     * @param responseTimeout the timeout for the registry's first response
     */
    public static Optional<String> pull(DockerClient client, String reference, Duration responseTimeout) {
        String tagged = tagged(reference);
        String source = source(tagged, mirror());
        Optional<String> failure = download(client, source, responseTimeout);
        if (failure.isEmpty() && !source.equals(tagged)) {
            int colon = tagged.lastIndexOf(':');
            client.tagImageCmd(source, tagged.substring(0, colon), tagged.substring(colon + 1))
                    .exec();
        }
        return failure.map(reason -> source.equals(tagged) ? reason : "as " + source + ": " + reason);
    }

    /** Returns the prefix that stands for Docker Hub, or an empty string. */
    static String mirror() {
        return TestcontainersConfiguration.getInstance().getEnvVarOrProperty("hub.image.name.prefix", "");
    }

    /** Adds the default tag, without which the engine would pull every tag. */
    static String tagged(String reference) {
        return reference.substring(reference.lastIndexOf('/') + 1).contains(":") ? reference : reference + ":latest";
    }

    /** Returns the name under which to pull an image. One with a digest cannot be renamed, so it is pulled as it is. */
    static String source(String reference, String mirror) {
        boolean hasRegistry = reference.matches("([^/]*[.:][^/]*|localhost)/.*");
        return hasRegistry || reference.contains("@") || reference.startsWith(ImageSpec.REPOSITORY_PREFIX)
                ? reference
                : mirror + reference;
    }

    private static Optional<String> download(DockerClient client, String reference, Duration responseTimeout) {
        try (PullCallback pull = client.pullImageCmd(reference).exec(new PullCallback())) {
            if (!pull.firstResponse.await(responseTimeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return Optional.of("the registry did not respond within " + responseTimeout.toSeconds() + " s");
            }
            return pull.awaitCompletion(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    ? Optional.empty()
                    : Optional.of("the pull timed out after " + TIMEOUT.toMinutes() + " min");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new EnvironmentException("interrupted while pulling image " + reference, e);
        } catch (DockerException | DockerClientException | IOException e) {
            return Optional.of(String.valueOf(e.getMessage()).strip());
        }
    }

    /** A pull callback that signals the registry's first response, including an error. */
    private static final class PullCallback extends PullImageResultCallback {
        private final CountDownLatch firstResponse = new CountDownLatch(1);

        @Override
        public void onNext(PullResponseItem item) {
            super.onNext(item);
            firstResponse.countDown();
        }

        @Override
        public void onError(Throwable error) {
            super.onError(error);
            firstResponse.countDown();
        }

        @Override
        public void onComplete() {
            super.onComplete();
            firstResponse.countDown();
        }
    }
}
