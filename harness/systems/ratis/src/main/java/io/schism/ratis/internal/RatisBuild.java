package io.schism.ratis.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.process.spi.Sha256;
import io.schism.process.spi.Subprocess;
import io.schism.ratis.internal.node.Rehearsal;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis that the nodes run. Immutable.
 *
 * @param sha256 the digest of all jars and class files of Ratis, in the order of their names, since a patched build
 *     reports the version of its release
 * @param jars the jars that take the place of Schism's own; empty for those
 * @param classPath the class path of a node
 */
record RatisBuild(String version, String sha256, List<Path> jars, String classPath) {
    /** Ratis 3.3.0. Before changing this, check which {@linkplain RatisBugs known bugs} are fixed. */
    private static final String RELEASE = "3d7bc9aa4dd603beb4819c1d77d697ce3e5d4c86547e425edea04808119c933b";

    private static final Duration LINK_TIMEOUT = Duration.ofMinutes(2);
    /** The digests of the builds that link with the node. */
    private static final Set<String> LINKED = ConcurrentHashMap.newKeySet();

    private static @Nullable RatisBuild current;

    /** Returns the build on Schism's own class path. */
    static synchronized RatisBuild current() {
        if (current == null) {
            current = of(RatisBuild.class.getClassLoader());
        }
        return current;
    }

    /**
     * Returns the build that a value of {@code --binary} selects.
     *
     * @throws IllegalArgumentException if a jar is missing or incompatible
     * @throws EnvironmentException if a release cannot be downloaded
     */
    static RatisBuild select(Optional<String> program, Consumer<String> progress) {
        if (program.isEmpty() || program.get().equals(current().version())) {
            return current();
        }
        RatisBuild build = of(RatisJars.select(program.get(), progress));
        if (!LINKED.contains(build.sha256())) {
            build.requireLinks(program.get());
            LINKED.add(build.sha256());
        }
        return build;
    }

    static RatisBuild of(RatisJars selected) {
        List<Path> jars = List.copyOf(selected.files().values());
        Stream<Path> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> !selected.replaces(entry));
        String classPath = Stream.concat(jars.stream(), others)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        try {
            return new RatisBuild(selected.version(), digest(jars), jars, classPath);
        } catch (IOException e) {
            throw new IllegalArgumentException("--binary: cannot read a jar (" + e + ")", e);
        }
    }

    static RatisBuild of(ClassLoader loader) {
        try {
            List<Path> files = new ArrayList<>();
            for (URL root : Collections.list(loader.getResources("org/apache/ratis"))) {
                URL location = root.openConnection() instanceof JarURLConnection jar ? jar.getJarFileURL() : root;
                try (Stream<Path> below = Files.walk(Path.of(location.toURI()))) {
                    below.filter(Files::isRegularFile).forEach(files::add);
                }
            }
            return new RatisBuild(
                    Objects.requireNonNullElse(RaftServer.class.getPackage().getImplementationVersion(), "unknown"),
                    digest(files),
                    List.of(),
                    System.getProperty("java.class.path"));
        } catch (IOException | URISyntaxException e) {
            throw new EnvironmentException("cannot read Ratis from the class path (" + e + "); reinstall Schism", e);
        }
    }

    private static String digest(List<Path> files) throws IOException {
        return Sha256.of(files.stream()
                // That jar is large, and holds only gRPC, Netty and other libraries.
                .filter(file -> !file.getFileName().toString().contains("ratis-thirdparty"))
                .sorted(Comparator.comparing(Path::getFileName))
                .distinct()
                .toList());
    }

    /** Returns whether this is the unmodified release that the known bugs were found in. */
    boolean isKnownRelease() {
        return sha256.equals(RELEASE);
    }

    /** A node that cannot link would crash, which must not count against the build. */
    private void requireLinks(String program) {
        try {
            Path scratch = Files.createTempDirectory("schism-ratis");
            try {
                List<String> command = new ArrayList<>(RatisSystem.JVM);
                command.addAll(List.of(Rehearsal.class.getName(), scratch.toString()));
                ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
                builder.environment().put("CLASSPATH", classPath);
                Subprocess.Result result = Subprocess.run(LINK_TIMEOUT, builder);
                if (result.exitCode() != 0) {
                    String reason = result.output()
                            .lines()
                            .filter(line -> line.contains("Error"))
                            .map(line -> line.replaceFirst("^Exception in thread \\S+ ", ""))
                            .findFirst()
                            .orElse("exit status " + result.exitCode());
                    throw new IllegalArgumentException("--binary: " + program + " is incompatible with Schism's node ("
                            + reason.strip() + "); use a build with the API of Ratis "
                            + current().version()
                            + ", together with its ratis-thirdparty-misc jar");
                }
            } finally {
                FileUtils.deleteFully(scratch);
            }
        } catch (Subprocess.TimedOutException e) {
            // It has linked far enough to hang, which the run will show.
        } catch (IOException e) {
            throw new EnvironmentException("cannot try out " + program + " (" + e.getMessage() + ")", e);
        }
    }
}
