package io.schism.docker.internal;

import com.github.dockerjava.api.DockerClient;
import io.schism.api.environment.EnvironmentException;
import io.schism.docker.internal.image.ImagePull;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;
import org.testcontainers.utility.TestcontainersConfiguration;

/** Checks for Ryuk, the container with which Testcontainers cleans up. Stateless. */
public final class Ryuk {
    /** Only Testcontainers knows the tag that it needs, so any response of the registry will do. */
    private static final Pattern UNREACHABLE = Pattern.compile("dial tcp|did not respond|Client\\.Timeout");

    private Ryuk() {}

    /**
     * Fails if Testcontainers would retry the pull of Ryuk's image for minutes.
     *
     * @throws EnvironmentException if the engine has no such image, and cannot reach its registry
     */
    public static void requireImage(DockerClient client) {
        if (Boolean.parseBoolean(System.getenv("TESTCONTAINERS_RYUK_DISABLED"))) {
            return;
        }
        @SuppressWarnings("deprecation") // its only public form
        String configured = TestcontainersConfiguration.getInstance().getRyukImage();
        DockerImageName image = ImageNameSubstitutor.instance().apply(DockerImageName.parse(configured));
        boolean present = client.listImagesCmd().exec().stream()
                .flatMap(local -> Stream.of(Objects.requireNonNullElse(local.getRepoTags(), new String[0])))
                .anyMatch(tag -> tag.contains("ryuk") || tag.startsWith(image.getUnversionedPart() + ":"));
        if (!present) {
            ImagePull.pull(client, image.asCanonicalNameString(), Duration.ofSeconds(30))
                    .filter(UNREACHABLE.asPredicate())
                    .ifPresent(reason -> {
                        throw new EnvironmentException("Testcontainers needs the image " + image.getUnversionedPart()
                                + ", whose registry is unreachable (" + reason
                                + "); set TESTCONTAINERS_RYUK_DISABLED=true,"
                                + " as Schism removes its containers itself");
                    });
        }
    }
}
