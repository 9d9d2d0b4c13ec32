package io.schism.etcd.internal.release;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.checkers.UsageException;
import io.schism.etcd.spi.server.EtcdVersion;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Installs etcd releases into {@link EtcdReleases}. Downloads the official archive, or builds from Go modules if it is
 * unavailable. Concurrent processes may fetch the same release.
 */
public final class EtcdFetcher implements ReleaseFetcher {
    /** The binaries of a release. The server is installed last, because its presence marks the release as complete. */
    static final List<String> PROGRAMS = List.of("etcdutl", "etcdctl", EtcdRelease.PROGRAM);

    private static final URI RELEASES = URI.create("https://github.com/etcd-io/etcd/releases/download/");
    private static final String TAGS = "https://api.github.com/repos/etcd-io/etcd/git/matching-refs/tags/v";
    private static final String MINOR = "\\d{1,4}\\.\\d{1,4}";
    private static final String FULL = MINOR + "\\.\\d{1,4}(-[a-z]+\\.\\d{1,4})?";

    private final EtcdReleases releases;
    private final String platform;
    private final Downloads downloads;
    private final GoModules go;

    /** Creates a fetcher for this machine and the user's cache. */
    public EtcdFetcher() {
        this(
                System.getenv(),
                ReleaseArchive.platform(System.getProperty("os.name", ""), System.getProperty("os.arch", "")));
    }

    EtcdFetcher(Map<String, String> environment, String platform) {
        this.releases = new EtcdReleases(EtcdReleases.directory(environment).toAbsolutePath());
        this.platform = platform;
        this.downloads = new Downloads(environment);
        this.go = new GoModules(environment.getOrDefault("PATH", ""));
    }

    @Override
    public String system() {
        return "etcd";
    }

    @Override
    public Installed fetch(String requested, Optional<URI> mirror, Consumer<String> progress) {
        String selector = requested.replaceFirst("^v", "");
        if (!selector.matches(MINOR) && !selector.matches(FULL)) {
            throw new UsageException("'" + requested + "' is not an etcd version; write 3.7 or 3.7.4");
        }
        if (releases.versions().contains(selector)) {
            return installed(selector);
        }
        Optional<URI> base = mirror.map(uri -> URI.create(uri.toString().replaceFirst("/*$", "/")));
        try (Staging staging = new Staging(releases.directory())) {
            String version = selector.matches(FULL) ? selector : latest(selector, base, staging.directory(), progress);
            if (!releases.versions().contains(version)) {
                obtain(version, base.orElse(RELEASES), staging.directory(), progress);
                install(version, staging.directory());
            }
            return installed(version);
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot write to " + releases.directory() + " (" + e
                            + "); set SCHISM_ETCD_DIR to another directory",
                    e);
        }
    }

    private Installed installed(String version) {
        return new Installed(version, releases.directory().resolve(version));
    }

    /** Asks the download site, then Go's module proxy. If neither knows, settles for an installed release. */
    private String latest(String minor, Optional<URI> mirror, Path directory, Consumer<String> progress) {
        URI index = mirror.orElse(URI.create(TAGS + minor + "."));
        List<String> problems = new ArrayList<>();
        for (Listing listing : List.<Listing>of(() -> downloads.text(index), () -> go.versions(directory))) {
            try {
                Optional<String> latest = latestIn(listing.read(), minor);
                if (latest.isPresent()) {
                    return latest.get();
                }
                problems.add("no such release is listed");
            } catch (IOException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        String problem = "cannot find the latest etcd " + minor + " ("
                + String.join("; ", problems.stream().distinct().toList()) + ")";
        String installed = latestIn("v" + String.join(" v", releases.versions()), minor)
                .orElseThrow(() -> new EnvironmentException(
                        problem + "; check the version, or give it in full, such as " + minor + ".0"));
        progress.accept(problem + "; keeping " + installed);
        return installed;
    }

    /** Finds the highest final release in any text that names tags: JSON, a directory listing or Go's output. */
    private static Optional<String> latestIn(String text, String minor) {
        return Pattern.compile("\\bv(" + Pattern.quote(minor) + "\\.\\d{1,4})(?![\\w.-])")
                .matcher(text)
                .results()
                .flatMap(match -> EtcdVersion.tryParse(match.group(1)).stream())
                .max(Comparator.naturalOrder())
                .map(EtcdVersion::text);
    }

    private void obtain(String version, URI base, Path directory, Consumer<String> progress) {
        ReleaseArchive archive = new ReleaseArchive(version, platform);
        progress.accept("downloading " + archive.fileName() + " from " + base.getHost());
        try {
            archive.download(downloads, base, directory);
            progress.accept("verified its SHA-256 checksum");
        } catch (IOException download) {
            progress.accept("the download failed (" + download.getMessage()
                    + "); building from Go modules instead, which can take a few minutes");
            try {
                go.build(version, directory);
            } catch (IOException build) {
                throw new EnvironmentException(
                        "etcd " + version + " can be neither downloaded (" + download.getMessage() + ") nor built ("
                                + build.getMessage() + "); check the version, use --mirror, or unpack a release into "
                                + installed(version).directory(),
                        build);
            }
        }
    }

    private void install(String version, Path staged) throws IOException {
        List<Path> binaries =
                PROGRAMS.stream().map(staged::resolve).filter(Files::exists).toList();
        for (Path binary : binaries) {
            Files.setPosixFilePermissions(binary, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Path server = staged.resolve(EtcdRelease.PROGRAM);
        String reported =
                binaries.contains(server) ? EtcdVersion.of(server.toString()).text() : "missing";
        if (!reported.equals(version)) {
            throw new EnvironmentException("the server that was fetched as etcd " + version + " is " + reported
                    + "; nothing was installed; use another --mirror, or unpack a release into "
                    + installed(version).directory());
        }
        Path directory = Files.createDirectories(installed(version).directory());
        for (Path binary : binaries) {
            Files.move(binary, directory.resolve(binary.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private interface Listing {
        String read() throws IOException;
    }
}
