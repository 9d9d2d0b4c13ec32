package io.schism.api.spi.system;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Installs releases of a system for {@code schism fetch}, where {@code --binary VERSION} finds them. Implementations
 * are found with {@link java.util.ServiceLoader}.
 */
public interface ReleaseFetcher {
    /** Returns the name of the system, as given to {@code --system}. */
    String system();

    /**
     * Installs a release unless it is already installed. A failed or killed call never leaves a partial release that a
     * run could select.
     *
     * @param version a full version, or a prefix that selects the latest matching release
     * @param mirror the base URL to download from instead of the project's own
     * @param progress receives one line per step
     * @throws UsageException if the version is malformed
     * @throws EnvironmentException if the release cannot be found, verified or installed
     */
    Installed fetch(String version, Optional<URI> mirror, Consumer<String> progress);

    /** Returns the options of {@code schism test} that select an installed release. */
    default List<String> testOptions(String version) {
        return List.of("--system", system(), "--binary", version);
    }

    /**
     * An installed release.
     *
     * @param version its full version
     * @param directory the directory that contains its binaries
     */
    record Installed(String version, Path directory) {}

    /**
     * Returns whether a program may be downloaded from a URL: over HTTPS, or over HTTP from the loopback interface.
     * Implementations must apply this to every redirect too. Resolves no host name.
     */
    static boolean isSecure(URI url) {
        return url.getHost() != null
                && ("https".equals(url.getScheme())
                        || ("http".equals(url.getScheme())
                                && url.getHost().matches("localhost|127(\\.\\d{1,3}){3}|\\[::1]")));
    }
}
