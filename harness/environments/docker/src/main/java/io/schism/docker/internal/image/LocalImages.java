package io.schism.docker.internal.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Image;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.image.ImageStore;
import io.schism.api.system.Packaging;
import io.schism.docker.internal.owned.OwnedResources;
import io.schism.linux.spi.image.ImageSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds container images from published ones or local programs. An image is built on first use and then cached; its
 * tag changes with its content. Thread-safe.
 */
public final class LocalImages implements ImageStore, NodeImages.Catalog {
    static final String REPOSITORY_PREFIX = ImageSpec.REPOSITORY_PREFIX;

    private static final Duration REGISTRY_TIMEOUT = Duration.ofSeconds(20);

    private final Map<Packaging, String> chosen = new ConcurrentHashMap<>();
    private final DockerClient client;
    private final Consumer<String> progress;

    /**
     * Creates an image builder for an engine.
     *
     * @param client the engine's client
     * @param progress receives one-line progress messages
     */
    public LocalImages(DockerClient client, Consumer<String> progress) {
        this.client = client;
        this.progress = progress;
    }

    @Override
    public String node(String system, Packaging packaging) {
        // The nodes of one run must keep their image when they restart.
        return chosen.computeIfAbsent(packaging, any -> {
            String architecture = client.versionCmd().exec().getArch();
            return new NodeImages(this, architecture, SidecarImage.matchesThisMachine(architecture), progress)
                    .choose(system, packaging);
        });
    }

    @Override
    public Optional<String> architectureOf(String image) {
        try {
            return Optional.of(
                    String.valueOf(client.inspectImageCmd(image).exec().getArch()));
        } catch (NotFoundException e) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<String> pull(String image) {
        progress.accept("pulling image " + image);
        return ImagePull.pull(client, image, REGISTRY_TIMEOUT);
    }

    @Override
    public String sidecar() {
        String architecture = client.versionCmd().exec().getArch();
        ImageSpec spec = SidecarImage.standard(architecture);
        if (!ImagePull.mirror().isEmpty() && architectureOf(spec.reference()).isEmpty()) {
            // The build would pull its base from Docker Hub itself.
            SidecarImage.publishedBase(architecture)
                    .filter(base -> architectureOf(base).isEmpty())
                    .flatMap(this::pull)
                    .ifPresent(progress);
        }
        try {
            return buildIfMissing(spec);
        } catch (EnvironmentException e) {
            throw new EnvironmentException(
                    e.getMessage() + "; pass --helper-image, or on Linux install nftables and iproute2", e);
        }
    }

    /** Returns a sidecar image that takes its programs from an image that the engine has, building it if necessary. */
    public String sidecar(String base) {
        return buildIfMissing(SidecarImage.basedOn(
                String.valueOf(client.inspectImageCmd(base).exec().getId())));
    }

    /** Returns the command that runs the far end of the clients' tunnel in the sidecar image. */
    public static String tunnel() {
        return SidecarImage.TUNNEL;
    }

    @Override
    public String harness(Class<?> main, Map<String, Path> systems, Map<String, String> variables) {
        return buildIfMissing(HarnessImage.spec(main, systems, variables));
    }

    /** Returns the command that runs the shaper, the userspace program that impairs packets, in the sidecar image. */
    public static String shaper() {
        return SidecarImage.SHAPER;
    }

    @Override
    public List<ImageInfo> list() {
        List<ImageInfo> images = new ArrayList<>();
        for (Image image : client.listImagesCmd().exec()) {
            String[] tags = image.getRepoTags();
            for (String tag : tags == null ? new String[0] : tags) {
                if (tag.startsWith(REPOSITORY_PREFIX)) {
                    images.add(new ImageInfo(tag, image.getSize()));
                }
            }
        }
        return images;
    }

    @Override
    public List<ImageInfo> removeAll() {
        List<ImageInfo> removed = new ArrayList<>();
        for (ImageInfo image : list()) {
            try {
                if (new OwnedResources(client).removeImage(image.reference())) {
                    removed.add(image);
                } else {
                    progress.accept("kept " + image.reference()
                            + ": it lacks Schism's label; to remove it, run: docker rmi " + image.reference());
                }
            } catch (DockerException inUse) {
                progress.accept("kept " + image.reference() + ": "
                        + String.valueOf(inUse.getMessage()).strip());
            }
        }
        return removed;
    }

    @Override
    public synchronized String buildIfMissing(ImageSpec spec) {
        try {
            client.inspectImageCmd(spec.reference()).exec();
            return spec.reference();
        } catch (NotFoundException e) {
            progress.accept("building image " + spec.reference() + " (" + spec.description() + ")");
        }
        Path archive = null;
        try {
            archive = ScratchFiles.file("image", ".tar");
            try (OutputStream out = Files.newOutputStream(archive)) {
                spec.filesystem().writeTo(out);
            }
            try (InputStream in = Files.newInputStream(archive)) {
                client.buildImageCmd(in)
                        .withTags(Set.of(spec.reference()))
                        .withLabels(OwnedResources.imageLabels(spec.reference()))
                        .start()
                        .awaitImageId();
            }
            return spec.reference();
        } catch (IOException | DockerException | DockerClientException e) {
            throw new EnvironmentException("cannot build image " + spec.reference() + ": " + e.getMessage(), e);
        } finally {
            deleteArchive(archive);
        }
    }

    private void deleteArchive(@Nullable Path archive) {
        try {
            if (archive != null) {
                ScratchFiles.remove(archive);
            }
        } catch (IOException e) {
            progress.accept("could not remove " + archive + ": " + e.getMessage());
        }
    }
}
