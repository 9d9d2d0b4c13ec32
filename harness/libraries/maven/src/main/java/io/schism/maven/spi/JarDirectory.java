package io.schism.maven.spi;

import io.schism.api.spi.file.ScratchFiles;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/** Installs the jars of a release in a directory of their own, with the user's Maven settings. Thread-safe. */
public final class JarDirectory {
    private JarDirectory() {}

    /** A use of the repositories. */
    @FunctionalInterface
    public interface Query<T> {
        /** Returns the result. Files that it names exist only until the repositories are closed. */
        T run(MavenRepositories maven) throws IOException;
    }

    /**
     * Creates a directory with some jars. It appears whole or not at all, so concurrent processes may install it.
     *
     * @param mirror replaces all remote repositories
     * @throws IOException if a jar cannot be found, downloaded or copied
     */
    public static void install(Path directory, Optional<URI> mirror, Query<List<Path>> jars) throws IOException {
        var _ = inStaging(directory.resolve("..").normalize(), mirror, (maven, staging) -> {
            Path staged = Files.createDirectory(staging.resolve("jars"));
            for (Path jar : jars.run(maven)) {
                Files.copy(jar, staged.resolve(jar.getFileName()));
            }
            return Files.isDirectory(directory)
                    ? directory
                    : Files.move(staged, directory, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /**
     * Runs a query whose downloads are not kept.
     *
     * @param cache the directory below which they are stored meanwhile
     */
    public static <T> T query(Path cache, Optional<URI> mirror, Query<T> query) throws IOException {
        return inStaging(cache, mirror, (maven, staging) -> query.run(maven));
    }

    private interface Staged<T> {
        T run(MavenRepositories maven, Path staging) throws IOException;
    }

    private static <T> T inStaging(Path cache, Optional<URI> mirror, Staged<T> work) throws IOException {
        var _ = ScratchFiles.removeOrphans(Files.createDirectories(cache));
        Path staging = ScratchFiles.directory(cache, "fetch");
        Path home = Path.of(System.getProperty("user.home"));
        try (var maven = MavenRepositories.open(home, System.getenv(), mirror, staging.resolve("downloads"))) {
            return work.run(maven, staging);
        } finally {
            ScratchFiles.remove(staging);
        }
    }
}
