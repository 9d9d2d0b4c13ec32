package io.schism.etcd.internal.jetcd;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.release.Staging;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.maven.spi.MavenRepositories;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Installs the jetcd release that retries writes, with its libraries, from the local Maven repository or else from a
 * remote one. The checksum of every jar is pinned in a resource. Concurrent processes may fetch it.
 */
public final class JetcdFetcher implements ReleaseFetcher {
    private static final String VERSION = EtcdSettings.Client.RETRYING.release;

    private final Path directory;
    private final Path home;
    private final Map<String, String> environment;
    private final List<Jar> jars;

    /** A jar with its {@code group:artifact:version}. */
    record Jar(String sha256, String coordinates) {
        Path in(Path directory) {
            return directory.resolve(
                    coordinates.substring(coordinates.indexOf(':') + 1).replace(':', '-') + ".jar");
        }

        boolean matches(Path file) throws IOException {
            return Files.isReadable(file) && Sha256.of(file).equals(sha256);
        }
    }

    /** Uses the user's cache and Maven settings. */
    public JetcdFetcher() {
        this(System.getenv(), Path.of(System.getProperty("user.home")), pinned());
    }

    JetcdFetcher(Map<String, String> environment, Path home, List<Jar> jars) {
        this.directory =
                SearchPath.cache(environment).resolve("jetcd/" + VERSION).toAbsolutePath();
        this.home = home;
        this.environment = Map.copyOf(environment);
        this.jars = jars;
    }

    private static List<Jar> pinned() {
        return ResourceText.read(JetcdFetcher.class, "jetcd-" + VERSION + ".sha256")
                .lines()
                .map(line -> line.split(" +", 2))
                .map(fields -> new Jar(fields[0], fields[1]))
                .toList();
    }

    @Override
    public String system() {
        return "jetcd";
    }

    @Override
    public List<String> testOptions(String version) {
        return List.of("--system", "etcd", "--set", "client=jetcd-" + version);
    }

    /**
     * Returns the installed jars.
     *
     * @throws EnvironmentException if one is missing
     */
    public List<Path> classPath() {
        List<Path> files = jars.stream().map(jar -> jar.in(directory)).toList();
        if (!files.stream().allMatch(Files::isRegularFile)) {
            throw new EnvironmentException("jetcd " + VERSION + " is not installed; run "
                    + CommandLine.schism(List.of("fetch", system(), VERSION)));
        }
        return files;
    }

    @Override
    public Installed fetch(String version, Optional<URI> mirror, Consumer<String> progress) {
        if (!version.equals(VERSION)) {
            throw new UsageException("jetcd " + version + " cannot be fetched; use " + VERSION
                    + ", or --set client=jetcd for the bundled release");
        }
        try (Staging staging = new Staging(directory);
                MavenRepositories maven = MavenRepositories.open(
                        home, environment, mirror, staging.directory().resolve("downloads"))) {
            for (Jar jar : jars) {
                if (jar.matches(jar.in(directory))) {
                    continue;
                }
                Path staged = jar.in(staging.directory());
                progress.accept("fetching " + staged.getFileName());
                Path resolved = maven.jar(jar.coordinates());
                Files.copy(resolved, staged);
                if (!jar.matches(staged)) {
                    throw new IOException(resolved + " does not have the SHA-256 checksum " + jar.sha256());
                }
                Files.move(staged, jar.in(directory), StandardCopyOption.ATOMIC_MOVE);
            }
            return new Installed(VERSION, directory);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "jetcd " + VERSION + " cannot be fetched (" + e.getMessage()
                            + "); check ~/.m2, or name another Maven repository with --mirror",
                    e);
        }
    }
}
