package io.schism.etcd.internal.release;

import io.schism.api.environment.DoctorCheck;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.BuildFiles;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.process.SearchPath;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.results.spi.report.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The local cache of etcd releases, each stored as {@code VERSION/etcd} with its tools in the same directory.
 * Immutable; every call rereads the directory.
 */
public final class EtcdReleases {
    private static final String DIRECTORY_VARIABLE = "SCHISM_ETCD_DIR";

    /** Names a read-only directory with the releases in Schism's image, which take precedence over cached ones. */
    public static final String BUNDLED_VARIABLE = "SCHISM_BUNDLED_ETCD_DIR";

    private final Path directory;
    private final List<Path> searched;

    EtcdReleases(Path directory) {
        this(directory, Optional.empty());
    }

    EtcdReleases(Path directory, Optional<Path> bundled) {
        this.directory = Objects.requireNonNull(directory, "directory");
        this.searched = Stream.concat(bundled.stream(), Stream.of(directory)).toList();
    }

    /** Returns the cache in {@code $SCHISM_ETCD_DIR}, which defaults to {@code ~/.cache/schism/etcd}. */
    public static EtcdReleases ofThisMachine() {
        return new EtcdReleases(
                directory(System.getenv()),
                Optional.ofNullable(System.getenv(BUNDLED_VARIABLE)).map(Path::of));
    }

    static Path directory(Map<String, String> environment) {
        String override = environment.getOrDefault(DIRECTORY_VARIABLE, "");
        if (!override.isEmpty()) {
            return Path.of(override);
        }
        return SearchPath.cache(environment).resolve("etcd");
    }

    /** Returns whether a binary exists, given its path or its name on the PATH. */
    public static boolean installed(String program) {
        return SearchPath.resolve(program).isPresent();
    }

    /**
     * Returns whether a binary was fetched into this cache, or installed by the system's package manager. Any other may
     * be a patched build, whatever version it reports.
     */
    boolean isRelease(String program) {
        try {
            Path binary = SearchPath.resolve(program).orElse(Path.of(program)).toRealPath();
            for (Path releases : searched) {
                if (Files.isDirectory(releases) && binary.startsWith(releases.toRealPath())) {
                    return true;
                }
            }
            return binary.startsWith("/usr/bin")
                    || binary.toString().matches(".*/Cellar/etcd/[\\d._]+/bin/etcd"); // Homebrew
        } catch (IOException missing) {
            return false;
        }
    }

    /** Returns this machine's released binaries of exactly one version. */
    List<Path> programsOf(EtcdVersion version) {
        return Stream.concat(
                        searched.stream().map(releases -> releases.resolve(version.text(), EtcdRelease.PROGRAM)),
                        Stream.of(Path.of("/usr/bin", EtcdRelease.PROGRAM))
                                .filter(binary -> isPackaged(binary, version)))
                .filter(Files::isExecutable)
                .toList();
    }

    private boolean isPackaged(Path binary, EtcdVersion version) {
        try {
            return isRelease(binary.toString())
                    && EtcdVersion.of(binary.toString()).text().equals(version.text());
        } catch (EnvironmentException broken) {
            return false;
        }
    }

    /** Returns the path of a binary from the PATH in Schism's image, at which it is a release only if it is one here. */
    public String pathInImage(Path binary) {
        return (isRelease(binary.toString()) ? "/usr/bin/" : "/usr/local/bin/") + binary.getFileName();
    }

    /** Returns the cache directory. */
    public Path directory() {
        return directory;
    }

    /** Returns the cached versions, oldest first. */
    public List<String> versions() {
        return all().stream().map(EtcdVersion::text).toList();
    }

    /**
     * Resolves a {@code --binary} value. A version such as {@code 3.5}, {@code 3.5.16} or {@code 3.7.0-rc.1} selects
     * the newest cached match, and {@code 3.5.28+} the newest 3.5 release from 3.5.28 on. A path or name is returned
     * unchanged.
     *
     * @throws EnvironmentException if no cached release matches
     */
    public String program(String selector) {
        if (selector.matches("\\d+\\.\\d+\\.\\d+\\+")) {
            return atLeast(selector.substring(0, selector.length() - 1));
        }
        if (!selector.matches("v?\\d+\\.\\d+(\\.\\d+(-[a-z]+\\.\\d+)?)?")) {
            return selector;
        }
        String versionPrefix = selector.startsWith("v") ? selector.substring(1) : selector;
        return newest(all().stream()
                        .filter(version -> version.text().equals(versionPrefix)
                                || version.text().startsWith(versionPrefix + ".")))
                .orElseThrow(() -> missing(versionPrefix, versionPrefix));
    }

    /**
     * Resolves the value of {@code --binary} like {@link #program(String)}. Without one, or for the plain name, returns
     * the etcd on the PATH, or else the newest cached release.
     *
     * @param installed tests whether a binary is on the PATH
     * @param notices receives one line if a cached release takes the place of a missing etcd
     * @return empty if the default is requested and there is none
     */
    Optional<String> select(Optional<String> selector, Predicate<String> installed, Consumer<String> notices) {
        String name = selector.orElse(EtcdRelease.PROGRAM);
        if (!name.equals(EtcdRelease.PROGRAM) || installed.test(name)) {
            return Optional.of(program(name));
        }
        Optional<String> fetched = newest(all().stream());
        fetched.ifPresent(path -> notices.accept("no etcd on the PATH; using the newest that was fetched, " + path));
        return fetched;
    }

    /** Returns the binary that a path or a version selects, with its tools; empty if there is none for Linux. */
    public Optional<BuildFiles> filesOf(String selector) {
        String program;
        try {
            program = program(selector);
        } catch (EnvironmentException notCached) {
            return Optional.empty();
        }
        Path etcd = Path.of(program);
        boolean cached = !program.equals(selector);
        if (etcd.getParent() == null
                || !Files.isRegularFile(etcd)
                || (cached && !"Linux".equals(System.getProperty("os.name")))) {
            return Optional.empty();
        }
        return Optional.of(new BuildFiles(
                etcd,
                Stream.of(etcd, etcd.resolveSibling("etcdctl"), etcd.resolveSibling("etcdutl"))
                        .filter(Files::isRegularFile)
                        .toList(),
                cached ? Optional.of("etcd/" + etcd.getName(etcd.getNameCount() - 2)) : Optional.empty()));
    }

    private String atLeast(String oldest) {
        EtcdVersion minimum = EtcdVersion.tryParse(oldest).orElseThrow();
        return newest(all().stream()
                        .filter(version -> version.major() == minimum.major()
                                && version.minor() == minimum.minor()
                                && version.compareTo(minimum) >= 0))
                .orElseThrow(() -> missing(minor(minimum) + " that is " + oldest + " or newer", minor(minimum)));
    }

    private static String minor(EtcdVersion version) {
        return version.major() + "." + version.minor();
    }

    private EnvironmentException missing(String description, String versionPrefix) {
        return new EnvironmentException("there is no etcd " + description + " in " + directory + " (available: "
                + (versions().isEmpty() ? "none" : String.join(", ", versions())) + "); " + installHint(versionPrefix)
                + ", or give a path");
    }

    /** Checks that there are two versions to upgrade between, given whether an etcd is on the PATH. */
    public DoctorCheck upgradeCheck(boolean onPath) {
        List<String> versions = versions();
        if (versions.size() < (onPath ? 1 : 2)) {
            String hint = installHint(versions.isEmpty() ? "3.7" : "VERSION");
            return new DoctorCheck("upgrades", false, "no second version of etcd in " + directory + "; " + hint);
        }
        return new DoctorCheck(
                "upgrades",
                true,
                "to and from etcd " + String.join(", ", versions) + "; " + fetchCommand("VERSION") + " installs more");
    }

    /** Returns a hint on how to obtain a release such as {@code 3.7} or {@code 3.7.4}. */
    public static String installHint(String versionPrefix) {
        return "install it with " + fetchCommand(versionPrefix);
    }

    /** Returns the command that installs a release. */
    public static String fetchCommand(String versionPrefix) {
        return CommandLine.schism(List.of("fetch", "etcd", versionPrefix));
    }

    /**
     * Returns the binary to upgrade to. etcd upgrades one minor version at a time, so this is the newest release of the
     * next minor version or, if there is none or it needs {@link SteppingStones}, of the same one.
     */
    public Optional<String> upgradeTarget(EtcdVersion old) {
        List<EtcdVersion> newer =
                all().stream().filter(version -> version.compareTo(old) > 0).toList();
        return newest(newer.stream()
                        .filter(version -> version.follows(old)
                                && SteppingStones.between(old, version).isEmpty()))
                .or(() -> newest(newer.stream()
                        .filter(version -> version.major() == old.major() && version.minor() == old.minor())));
    }

    private Optional<String> newest(Stream<EtcdVersion> candidates) {
        return candidates
                .max(Comparator.naturalOrder())
                .flatMap(version -> searched.stream()
                        .map(releases -> releases.resolve(version.text()).resolve("etcd"))
                        .filter(Files::isExecutable)
                        .findFirst())
                .map(Path::toString);
    }

    private List<EtcdVersion> all() {
        return searched.stream()
                .flatMap(releases -> versionsIn(releases).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private static List<EtcdVersion> versionsIn(Path directory) {
        try {
            return DirectoryTree.entries(directory).stream()
                    .filter(entry -> Files.isExecutable(entry.resolve("etcd")))
                    .flatMap(entry -> EtcdVersion.tryParse(String.valueOf(entry.getFileName())).stream())
                    .toList();
        } catch (IOException e) {
            throw new EnvironmentException("cannot read " + directory + " (" + e + "); make it readable", e);
        }
    }
}
