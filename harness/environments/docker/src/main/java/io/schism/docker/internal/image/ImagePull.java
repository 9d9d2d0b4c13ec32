package io.schism.docker.internal.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.PullImageResultCallback;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.PullResponseItem;
import io.schism.api.environment.EnvironmentException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Pulls images with time limits. Stateless. */
public final class ImagePull {
    /** The time limit for a whole pull. */
    public static final Duration TIMEOUT = Duration.ofMinutes(5);

    private ImagePull() {}

    /**
     * Pulls an image. Returns why that failed, or empty if it did not.
     *
     * @param responseTimeout the timeout for the registry's first response
     */
    public static Optional<String> pull(DockerClient client, String reference, Duration responseTimeout) {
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
