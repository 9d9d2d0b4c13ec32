package io.schism.harness.system.etcd;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.docker.DockerEngine;
import io.schism.harness.system.SystemOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A program of etcd, on this machine or in an image.
 *
 * @param program its path, or its name when it is on the PATH
 * @param version what it says it is
 * @param image the image that has it, when it is not this machine's
 */
record EtcdRelease(String program, EtcdVersion version, Optional<String> image) {
    /** The program that is tested when none is named. */
    static final String PROGRAM = "etcd";
    /** Used in containers when there is neither a program nor an image; the newest release that Schism was tested with. */
    static final String PUBLISHED = "quay.io/coreos/etcd:v3.5.30";

    private static final Duration ANSWER = Duration.ofSeconds(20);

    /**
     * The release that a run tests.
     *
     * @throws EnvironmentException when it is missing or is not etcd
     */
    static EtcdRelease of(SystemOptions options) {
        return image(options, EtcdReleases::installed, reference -> {
                    options.narrator().accept("no etcd on this machine; using image " + reference);
                    return DockerEngine.connect().lacking(reference, ANSWER);
                })
                .map(EtcdRelease::ofImage)
                .orElseGet(() -> of(
                        EtcdReleases.ofThisMachine().program(options.program().orElse(PROGRAM))));
    }

    /** Asks a program of this machine for its version. */
    static EtcdRelease of(String program) {
        return new EtcdRelease(program, EtcdVersion.of(program), Optional.empty());
    }

    private static EtcdRelease ofImage(String image) {
        DockerEngine engine = DockerEngine.connect();
        engine.requireImage(image);
        String printed = engine.ask(image, List.of(PROGRAM, "--version"));
        return new EtcdRelease(PROGRAM, EtcdVersion.parse("etcd in image " + image, printed), Optional.of(image));
    }

    /**
     * The image whose etcd is tested, or empty when a program of this machine is.
     *
     * @param installed whether a program is there
     * @param lacking why an image cannot be had, or empty when it can
     */
    static Optional<String> image(
            SystemOptions options, Predicate<String> installed, Function<String, Optional<String>> lacking) {
        if (!options.containers()) {
            return Optional.empty();
        }
        Optional<String> program = options.program().filter(name -> !name.equals(PROGRAM));
        if (options.image().isPresent()) {
            if (program.isPresent()) {
                throw new IllegalArgumentException("--image (" + options.image().get()
                        + ") has an etcd of its own; leave --binary (" + program.get() + ") out");
            }
            return options.image();
        }
        if (program.isPresent() || installed.test(PROGRAM)) {
            return Optional.empty();
        }
        lacking.apply(PUBLISHED).ifPresent(why -> {
            throw new EnvironmentException("there is no etcd on this machine and its published image " + PUBLISHED
                    + " cannot be pulled (" + why
                    + "); install etcd (Debian: apt-get install etcd-server) or name an image of it with --image");
        });
        return Optional.of(PUBLISHED);
    }

    /**
     * The program that restores snapshots, if there is one: {@code etcdutl}, or before 3.6 also {@code etcdctl}. An image is taken to have what all
     * published ones have.
     */
    Optional<String> restorer() {
        if (image.isPresent()) {
            return Optional.of(version.atLeast(3, 5) ? "etcdutl" : "etcdctl");
        }
        return Stream.of("etcdutl", "etcdctl")
                .filter(tool -> tool.equals("etcdutl") || !version.atLeast(3, 6))
                .map(this::beside)
                .filter(EtcdReleases::installed)
                .findFirst();
    }

    /** What is missing to restore snapshots, with the mend. */
    String withoutRestorer() {
        String tool = version.atLeast(3, 6) ? "etcdutl" : "etcdctl";
        return "there is no " + tool + " beside " + program + " to restore with; "
                + (version.atLeast(3, 6)
                        ? "put that of the same release there, or take --binary " + version.major() + "."
                                + version.minor() + " from .ci/fetch-etcd " + version.major() + "." + version.minor()
                        : "install it (Debian: apt-get install etcd-client)");
    }

    private String beside(String tool) {
        return program.contains("/") ? Path.of(program).resolveSibling(tool).toString() : tool;
    }
}
