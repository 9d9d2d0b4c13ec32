package io.schism.etcd.internal.release;

import io.schism.api.environment.ContainerImages;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.system.SystemOptions;
import io.schism.checkers.UsageException;
import io.schism.etcd.spi.server.EtcdVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An etcd binary, on this machine or in a container image.
 *
 * @param program its path, or its name if it is on the PATH
 * @param version the version that it reports
 * @param image the image that contains it; empty for a local binary
 * @param engine the engine that has the image
 * @param official whether the image is the published one of its version
 */
public record EtcdRelease(
        String program,
        EtcdVersion version,
        Optional<String> image,
        Optional<ContainerImages> engine,
        boolean official) {
    /** The binary that is tested by default. */
    public static final String PROGRAM = "etcd";

    private static final String OFFICIAL_PREFIX = "quay.io/coreos/etcd:v";

    /** The fallback image for containers when there is no binary and no {@code --image}. */
    public static final String OFFICIAL_IMAGE = OFFICIAL_PREFIX + "3.5.30";

    private static final Duration PULL_TIMEOUT = Duration.ofSeconds(20);
    private static final Set<String> ANNOUNCED = ConcurrentHashMap.newKeySet();

    /** Creates a release without an engine. */
    public EtcdRelease(String program, EtcdVersion version, Optional<String> image) {
        this(program, version, image, Optional.empty(), false);
    }

    /**
     * Resolves the release that a run tests. The default is the etcd on the PATH, or else the newest that was fetched,
     * which is announced once in each process.
     *
     * @throws EnvironmentException if the binary is missing or is not etcd
     */
    public static EtcdRelease of(SystemOptions options) {
        return image(options, name -> localProgram(Optional.of(name)).isPresent(), reference -> {
                    options.progress().accept("no etcd on this machine; using image " + reference);
                    return options.containers().orElseThrow().pullIfMissing(reference, PULL_TIMEOUT);
                })
                .map(image -> ofImage(options.containers().orElseThrow(), image))
                .orElseGet(() -> of(localProgram(options.program()).orElse(PROGRAM)));
    }

    private static Optional<String> localProgram(Optional<String> selector) {
        return EtcdReleases.ofThisMachine().select(selector, EtcdReleases::installed, EtcdRelease::announce);
    }

    /** Writes to standard error, because commands resolve the binary many times, mostly without a progress log. */
    private static void announce(String notice) {
        if (ANNOUNCED.add(notice)) {
            System.err.println(notice);
        }
    }

    /** Runs a local binary to read its version. */
    public static EtcdRelease of(String program) {
        return new EtcdRelease(program, EtcdVersion.of(program), Optional.empty());
    }

    /** Runs the binary in an image to read its version. */
    public static EtcdRelease ofImage(ContainerImages images, String image) {
        String output = images.run(image, List.of(PROGRAM, "--version"));
        EtcdVersion version = EtcdVersion.parse("etcd in image " + image, output);
        boolean official = image.equals(OFFICIAL_PREFIX + version.imageTag()) && images.isFromRegistry(image);
        return new EtcdRelease(PROGRAM, version, Optional.of(image), Optional.of(images), official);
    }

    /**
     * Returns the image to test, or empty to test a local binary.
     *
     * @param installed tests whether a binary is installed
     * @param unavailableReason returns the reason why an image is unavailable, or empty if it is available
     */
    static Optional<String> image(
            SystemOptions options, Predicate<String> installed, Function<String, Optional<String>> unavailableReason) {
        if (options.containers().isEmpty()) {
            return Optional.empty();
        }
        Optional<String> program = options.program().filter(name -> !name.equals(PROGRAM));
        if (options.image().isPresent()) {
            if (program.isPresent()) {
                throw new UsageException("--image (" + options.image().get()
                        + ") already contains etcd; remove --binary (" + program.get() + ")");
            }
            return options.image();
        }
        if (program.isPresent() || installed.test(PROGRAM)) {
            return Optional.empty();
        }
        unavailableReason.apply(OFFICIAL_IMAGE).ifPresent(reason -> {
            throw new EnvironmentException("etcd is not installed and its official image " + OFFICIAL_IMAGE
                    + " cannot be pulled (" + reason
                    + "); install etcd (Debian: apt-get install etcd-server) or specify another image with --image");
        });
        return Optional.of(OFFICIAL_IMAGE);
    }

    /**
     * Returns whether this is known to be the release of its version. Any image but its official one may be
     * patched, until its nodes are seen to run the {@link #claimed} release.
     */
    public boolean isUnmodified() {
        return image.isPresent() ? official : EtcdReleases.ofThisMachine().isRelease(program);
    }

    /** Returns the release of the version that an image reports; empty for a local binary. */
    public Optional<ReleasedPrograms.Claimed> claimed() {
        return image.map(any -> new ReleasedPrograms.Claimed(
                "etcd " + version.text(),
                EtcdReleases.ofThisMachine().programsOf(version),
                EtcdReleases.fetchCommand(version.text()),
                official));
    }

    /** Returns the official image of this release, or empty if the binary may be patched. */
    public Optional<String> officialImage() {
        return isUnmodified() ? Optional.of(OFFICIAL_PREFIX + version.imageTag()) : Optional.empty();
    }

    /**
     * Returns the tool that restores snapshots: {@code etcdutl}, or {@code etcdctl} as a fallback before 3.6. Images
     * are assumed to contain the same tools as the official ones.
     */
    public Optional<String> restoreTool() {
        if (image.isPresent()) {
            return Optional.of(version.atLeast(3, 5) ? "etcdutl" : "etcdctl");
        }
        return Stream.of("etcdutl", "etcdctl")
                .filter(tool -> tool.equals("etcdutl") || !version.atLeast(3, 6))
                .map(this::siblingPath)
                .filter(EtcdReleases::installed)
                .findFirst();
    }

    /** Returns the error message and hint for a missing restore tool. */
    public String missingRestoreToolMessage() {
        String tool = version.atLeast(3, 6) ? "etcdutl" : "etcdctl";
        return "restoring a snapshot needs " + tool + " in the directory of the etcd binary; "
                + (version.atLeast(3, 6)
                        ? "copy it there from the same release, or use --binary " + version.major() + "."
                                + version.minor() + " from "
                                + EtcdReleases.fetchCommand(version.major() + "." + version.minor())
                        : "install it (Debian: apt-get install etcd-client)");
    }

    private String siblingPath(String tool) {
        return program.contains("/") ? Path.of(program).resolveSibling(tool).toString() : tool;
    }
}
