package io.schism.etcd.internal.release;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.process.Subprocess;
import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.UsageException;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The local cache of kine releases, each stored as {@code VERSION/kine}. Installs them by building kine's Go module.
 * Concurrent processes may fetch the same release.
 */
public final class KineReleases implements ReleaseFetcher {
    public static final String PROGRAM = "kine";

    private static final String MODULE = "github.com/k3s-io/kine";
    private static final String TESTED = "0.17.8";
    private static final String MINOR = "\\d{1,4}\\.\\d{1,4}";
    private static final String FULL = MINOR + "\\.\\d{1,4}";
    public static final Pattern VERSION = Pattern.compile("^kine version v?(\\S+)", Pattern.MULTILINE);

    private final Path directory;
    private final GoModules go;

    /** Uses the user's cache and the {@code go} on the PATH. */
    public KineReleases() {
        this(System.getenv());
    }

    public KineReleases(Map<String, String> environment) {
        this.directory = SearchPath.cache(environment).resolve(PROGRAM).toAbsolutePath();
        this.go = new GoModules(environment.getOrDefault("PATH", ""));
    }

    @Override
    public String system() {
        return PROGRAM;
    }

    /**
     * Resolves a {@code --binary} value to a path or a name on the PATH.
     *
     * @throws EnvironmentException if there is no such binary
     */
    public String program(Optional<String> binary) {
        String selector = binary.orElse(PROGRAM).replaceFirst("^v(?=\\d)", "");
        boolean version = selector.matches(MINOR) || selector.matches(FULL);
        if (!version && SearchPath.resolve(binary.orElse(PROGRAM)).isPresent()) {
            return binary.orElse(PROGRAM);
        }
        return (version || binary.isEmpty() ? newest(installed(), version ? selector : "") : Optional.<String>empty())
                .map(found -> directory.resolve(found).resolve(PROGRAM).toString())
                .orElseThrow(() -> new EnvironmentException("cannot find " + (version ? "kine " : "") + selector
                        + "; build it with "
                        + CommandLine.schism(List.of("fetch", PROGRAM, version ? selector : TESTED))
                        + ", or give its path with --binary"));
    }

    /**
     * Returns the version that a binary reports.
     *
     * @throws EnvironmentException if it is not kine
     */
    public static String version(String program) {
        try {
            Matcher version = VERSION.matcher(
                    Subprocess.run(Duration.ofSeconds(30), program, "--version").output());
            if (version.find()) {
                return version.group(1);
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot run " + program + " (" + e.getMessage() + ")", e);
        }
        throw new EnvironmentException(program + " is not kine: --version does not print a kine version");
    }

    @Override
    public Installed fetch(String requested, Optional<URI> mirror, Consumer<String> progress) {
        String selector = requested.replaceFirst("^v", "");
        if (!selector.matches(MINOR) && !selector.matches(FULL)) {
            throw new UsageException("'" + requested + "' is not a kine version; write 0.17 or " + TESTED);
        }
        if (mirror.isPresent()) {
            throw new UsageException("kine is built from its Go module; set GOPROXY instead of --mirror");
        }
        if (installed().anyMatch(selector::equals)) {
            return new Installed(selector, directory.resolve(selector));
        }
        try (Staging staging = new Staging(directory)) {
            String version = selector.matches(FULL)
                    ? selector
                    : newest(Stream.of(go.versions(MODULE, staging.directory()).split("\\s+v?")), selector)
                            .orElseThrow(() -> new IOException("no such release is listed"));
            if (installed().noneMatch(version::equals)) {
                progress.accept("building kine " + version + " from its Go module, which can take a few minutes");
                go.build(version, staging.directory(), "-X " + MODULE + "/pkg/version.Version=v" + version, MODULE);
                Files.move(
                        staging.directory().resolve(PROGRAM),
                        Files.createDirectories(directory.resolve(version)).resolve(PROGRAM),
                        StandardCopyOption.ATOMIC_MOVE);
            }
            return new Installed(version, directory.resolve(version));
        } catch (IOException e) {
            throw new EnvironmentException(
                    "kine " + selector + " cannot be built (" + e.getMessage()
                            + "); check the version, or copy a release to "
                            + directory.resolve("VERSION").resolve(PROGRAM),
                    e);
        }
    }

    /** Returns whether a {@link #program} is a release in the cache. Any other may be patched. */
    public boolean isFetched(String program) {
        return Path.of(program).toAbsolutePath().normalize().startsWith(directory.normalize());
    }

    private Stream<String> installed() {
        String[] names = directory.toFile().list();
        return Stream.of(names == null ? new String[0] : names)
                .filter(name -> Files.isExecutable(directory.resolve(name).resolve(PROGRAM)));
    }

    /** Returns the highest final release that starts with a selector such as {@code 0.17}, or any if it is empty. */
    private static Optional<String> newest(Stream<String> versions, String selector) {
        return versions.filter(version -> version.matches(FULL))
                .filter(version -> selector.isEmpty() || (version + ".").startsWith(selector + "."))
                .max(VersionOrder.OLDEST_FIRST);
    }
}
