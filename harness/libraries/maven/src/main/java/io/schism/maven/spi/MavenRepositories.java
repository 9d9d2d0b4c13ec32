package io.schism.maven.spi;

import eu.maveniverse.maven.mima.context.Context;
import eu.maveniverse.maven.mima.context.ContextOverrides;
import eu.maveniverse.maven.mima.runtime.standalonestatic.StandaloneStaticRuntime;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.process.SearchPath;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.maven.settings.Mirror;
import org.apache.maven.settings.Settings;
import org.apache.maven.settings.building.DefaultSettingsBuilderFactory;
import org.apache.maven.settings.building.DefaultSettingsBuildingRequest;
import org.apache.maven.settings.building.SettingsBuildingException;
import org.apache.maven.settings.building.SettingsProblem;
import org.eclipse.aether.ConfigurationProperties;
import org.eclipse.aether.DefaultRepositorySystemSession;
import org.eclipse.aether.RepositoryException;
import org.eclipse.aether.artifact.DefaultArtifact;
import org.eclipse.aether.collection.CollectRequest;
import org.eclipse.aether.graph.Dependency;
import org.eclipse.aether.repository.LocalRepository;
import org.eclipse.aether.resolution.ArtifactRequest;
import org.eclipse.aether.resolution.ArtifactResult;
import org.eclipse.aether.resolution.DependencyRequest;
import org.eclipse.aether.resolution.VersionRangeRequest;
import org.eclipse.aether.transfer.ArtifactTransferException;
import org.eclipse.aether.util.artifact.JavaScopes;
import org.eclipse.aether.util.filter.PatternInclusionsDependencyFilter;
import org.eclipse.aether.util.repository.ChainedLocalRepositoryManager;
import org.eclipse.aether.util.repository.SimpleArtifactDescriptorPolicy;

/**
 * Resolves jars as the user's Maven would: with the local repository, remote repositories, mirrors, credentials,
 * proxies and offline mode of {@code settings.xml}. Maven need not be installed. A download must match the checksum
 * that its repository publishes. The local repository is only read. Not thread-safe.
 */
public final class MavenRepositories implements AutoCloseable {
    /** Maven Resolver would wait 30 minutes for a silent server. */
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    private final Context context;
    private final DefaultRepositorySystemSession session;

    private MavenRepositories(Context context, Path downloads) {
        this.context = context;
        session = new DefaultRepositorySystemSession(context.repositorySystemSession());
        session.setLocalRepositoryManager(new ChainedLocalRepositoryManager(
                context.repositorySystem().newLocalRepositoryManager(session, new LocalRepository(downloads.toFile())),
                List.of(session.getLocalRepositoryManager()),
                /* ignoreTailAvailability= */ true));
        // By default, a missing or invalid POM counts as one without dependencies.
        session.setArtifactDescriptorPolicy(new SimpleArtifactDescriptorPolicy(false, false));
        session.setIgnoreArtifactDescriptorRepositories(true);
    }

    /**
     * Reads the user's settings, and the global settings of the {@code mvn} on the {@code PATH} if there is one.
     *
     * @param home the directory that contains {@code .m2}
     * @param environment supplies the {@code PATH}
     * @param mirror replaces all remote repositories, and gets none of their credentials
     * @param downloads the directory for downloaded files, which the caller deletes
     * @throws IOException if the settings are unreadable or malformed
     */
    public static MavenRepositories open(
            Path home, Map<String, String> environment, Optional<URI> mirror, Path downloads) throws IOException {
        Settings settings = settings(home, environment);
        mirror.ifPresent(url -> settings.setMirrors(List.of(mirrorOfAll(url))));
        ContextOverrides overrides = ContextOverrides.create()
                .withUserSettings(true)
                .withMavenUserHomeOverride(home.resolve(".m2"))
                .withEffectiveSettings(settings)
                .withLocalRepositoryOverride(
                        settings.getLocalRepository() == null
                                ? home.resolve(".m2/repository")
                                : Path.of(settings.getLocalRepository()))
                .offline(settings.isOffline())
                .checksumPolicy(ContextOverrides.ChecksumPolicy.FAIL)
                .configProperties(Map.of(ConfigurationProperties.REQUEST_TIMEOUT, IDLE_TIMEOUT.toMillis()))
                .build();
        return new MavenRepositories(new StandaloneStaticRuntime().create(overrides), downloads);
    }

    /**
     * Returns the jar of {@code group:artifact:version}, in the local repository or among the downloads.
     *
     * @throws IOException if it cannot be found, downloaded or verified
     */
    public Path jar(String coordinates) throws IOException {
        var request = new ArtifactRequest(new DefaultArtifact(coordinates), context.remoteRepositories(), null);
        try {
            return file(context.repositorySystem().resolveArtifact(session, request));
        } catch (RepositoryException e) {
            throw failure(e);
        }
    }

    /**
     * Returns the jars of one group among some artifacts and their transitive runtime dependencies.
     *
     * @param coordinates the {@code group:artifact:version} of each artifact
     * @param group the group, or {@code *} for all
     * @throws IOException if a jar or a POM cannot be found, downloaded or verified
     */
    public List<Path> jarsWithDependencies(List<String> coordinates, String group) throws IOException {
        CollectRequest graph = new CollectRequest().setRepositories(context.remoteRepositories());
        coordinates.forEach(each -> graph.addDependency(new Dependency(new DefaultArtifact(each), JavaScopes.RUNTIME)));
        var request = new DependencyRequest(graph, new PatternInclusionsDependencyFilter(group));
        try {
            return context.repositorySystem().resolveDependencies(session, request).getArtifactResults().stream()
                    .map(MavenRepositories::file)
                    .toList();
        } catch (RepositoryException e) {
            throw failure(e);
        }
    }

    /**
     * Returns the highest version in a range, such as {@code group:artifact:[1.2.0,1.3.0)}.
     *
     * @throws IOException if no repository lists one
     */
    public String highestVersion(String coordinates) throws IOException {
        var request = new VersionRangeRequest(new DefaultArtifact(coordinates), context.remoteRepositories(), null);
        try {
            return Optional.ofNullable(context.repositorySystem()
                            .resolveVersionRange(session, request)
                            .getHighestVersion())
                    .orElseThrow(() -> new IOException("no repository lists " + coordinates))
                    .toString();
        } catch (RepositoryException e) {
            throw failure(e);
        }
    }

    @Override
    public void close() {
        context.close();
    }

    private static Settings settings(Path home, Map<String, String> environment) throws IOException {
        Properties properties = new Properties();
        properties.putAll(System.getProperties());
        properties.setProperty("user.home", home.toString());
        var request = new DefaultSettingsBuildingRequest()
                .setSystemProperties(properties)
                .setUserSettingsFile(home.resolve(".m2/settings.xml").toFile());
        Optional<Path> maven = SearchPath.find(
                "mvn", Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator)));
        if (maven.isPresent()) {
            request.setGlobalSettingsFile(maven.get()
                    .toRealPath()
                    .resolveSibling("../conf/settings.xml")
                    .normalize()
                    .toFile());
        }
        try {
            return new DefaultSettingsBuilderFactory()
                    .newInstance()
                    .build(request)
                    .getEffectiveSettings();
        } catch (SettingsBuildingException e) {
            // The parser's message quotes the file, which may contain passwords.
            throw new IOException(e.getProblems().stream()
                            .filter(problem -> problem.getSeverity() != SettingsProblem.Severity.WARNING)
                            .map(SettingsProblem::getLocation)
                            .findFirst()
                            .orElse("settings.xml")
                    + " is invalid");
        }
    }

    private static Mirror mirrorOfAll(URI url) {
        Mirror mirror = new Mirror();
        mirror.setId("schism-mirror");
        mirror.setMirrorOf("*");
        mirror.setUrl(url.toString());
        return mirror;
    }

    private static Path file(ArtifactResult result) {
        return result.getArtifact().getFile().toPath();
    }

    /** Prefers the message of a failed transfer, which names the artifact, the repository and the reason. */
    private static IOException failure(RepositoryException error) {
        Throwable reason = CauseChain.of(error)
                .filter(ArtifactTransferException.class::isInstance)
                .findFirst()
                .orElseGet(() -> CauseChain.root(error));
        return new IOException(String.valueOf(reason.getMessage()).replaceAll("\\s+", " "), error);
    }
}
