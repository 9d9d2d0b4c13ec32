package io.schism.ratis.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.process.spi.Sha256;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the Ratis on a class path, since a patched build reports the version of its release.
 *
 * @param sha256 the digest of all jars and class files of Ratis, in the order of their names
 */
record RatisBuild(String sha256) {
    /** Ratis 3.3.0. Before changing this, check which {@linkplain RatisBugs known bugs} are fixed. */
    static final RatisBuild BUNDLED =
            new RatisBuild("3d7bc9aa4dd603beb4819c1d77d697ce3e5d4c86547e425edea04808119c933b");

    private static @Nullable RatisBuild current;

    /** Returns the build that the nodes run. */
    static synchronized RatisBuild current() {
        if (current == null) {
            current = of(RatisBuild.class.getClassLoader());
        }
        return current;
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
            // That jar is large, and holds only gRPC, Netty and other libraries.
            files.removeIf(file -> file.getFileName().toString().contains("ratis-thirdparty"));
            files.sort(Comparator.comparing(Path::getFileName));
            return new RatisBuild(Sha256.of(files.stream().distinct().toList()));
        } catch (IOException | URISyntaxException e) {
            throw new EnvironmentException("cannot read Ratis from the class path (" + e + "); reinstall Schism", e);
        }
    }
}
