package io.schism.kraft.internal.release;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.BuildFiles;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.base.spi.linkage.CauseChain;
import io.schism.base.spi.text.VersionOrder;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Kafka that {@code --binary} selects: a release, or the jars in a directory. Thread-safe.
 *
 * @param version such as {@code 4.4.0} or {@code 4.5.0-SNAPSHOT}
 * @param directory what the user named, or the release's directory in the cache
 * @param jars the class path of a controller
 */
public record KafkaRelease(String version, Path directory, List<Path> jars) {
    /** The newest release that Schism was tested with, and the default. */
    public static final String NEWEST = "4.4.0";

    private static final Pattern SERVER_JAR = Pattern.compile("kafka_2\\.\\d+-(\\d+\\.\\d+\\.\\d.*?)\\.jar");
    private static final Pattern NO_CODE = Pattern.compile(".*-(tests?|sources|javadoc|scaladoc)\\.jar");

    /** A campaign's runs share the classes of a release, instead of loading and compiling them for each. */
    private static final Map<KafkaRelease, BindingLoader> LOADERS = new ConcurrentHashMap<>();

    public KafkaRelease {
        jars = List.copyOf(jars);
    }

    /**
     * Finds the jars, and downloads those of a release once.
     *
     * @param program the value of {@code --binary}; empty for the {@link #NEWEST} release. A series such as {@code 4.2}
     *     selects its newest installed release, or else its latest.
     * @throws UsageException if the value names no supported Kafka
     * @throws EnvironmentException if the release cannot be downloaded
     */
    public static KafkaRelease select(Optional<String> program, Consumer<String> progress) {
        String named = program.orElse(NEWEST);
        unsupportedReason(named).ifPresent(reason -> {
            throw new UsageException("--binary: " + reason);
        });
        return in(
                isVersion(named) || isSeries(named)
                        ? new KafkaFetcher()
                                .fetch(newestIn(named, KafkaFetcher.cache()), Optional.empty(), progress)
                                .directory()
                        : Path.of(named).toAbsolutePath().normalize());
    }

    /** Like {@link #select}, for the release that a container image has. */
    public static KafkaRelease ofImage(String image, String version, Consumer<String> progress) {
        tooOld(version).ifPresent(reason -> {
            throw new UsageException("image " + image + ": " + reason);
        });
        return select(Optional.of(version), progress);
    }

    /** Returns why a value of {@code --binary} names neither a directory nor a supported release. */
    public static Optional<String> unsupportedReason(String program) {
        if (isVersion(program) || isSeries(program)) {
            return tooOld(program);
        }
        return Files.isDirectory(Path.of(program))
                ? Optional.empty()
                : Optional.of("Kafka " + program + " is not available; name a directory with Kafka's jars, or a release"
                        + " such as " + NEWEST);
    }

    /** Returns whether a release can be selected without a download. */
    public static boolean isInstalled(String version) {
        return Files.isDirectory(KafkaFetcher.cache().resolve(version));
    }

    /** Returns whether these are the jars of a release in Schism's cache, rather than a user's. */
    public boolean isDownloaded() {
        return directory.equals(KafkaFetcher.cache().resolve(version));
    }

    /** Returns the jars that identify this Kafka, without its libraries. */
    public List<Path> ownJars() {
        return jars.stream()
                .filter(jar -> String.valueOf(jar.getFileName()).startsWith("kafka"))
                .toList();
    }

    /** Returns what another machine needs to run this Kafka. */
    public BuildFiles files() {
        return new BuildFiles(
                directory, jars, isDownloaded() ? Optional.of(KafkaFetcher.SYSTEM + "/" + version) : Optional.empty());
    }

    /**
     * Creates an object of the binding package that is linked with this Kafka.
     *
     * @param type a public interface outside that package, which the class implements
     * @param simpleName the name of a public class with a public constructor without parameters
     * @throws EnvironmentException if this Kafka lacks what the class needs
     */
    public <T> T bind(Class<T> type, String simpleName) {
        ClassLoader loader = loader();
        // Kafka's static initializers load the default classes of their properties through the context loader.
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return loader.loadClass(BindingLoader.BINDING + simpleName)
                    .asSubclass(type)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError e) {
            throw new EnvironmentException(
                    "Kafka " + version + " in " + directory + " cannot be loaded (" + CauseChain.root(e)
                            + "); name all jars of a release from 3.9 to " + NEWEST,
                    e);
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    /** Returns whether one of the jars has a class, without loading it. */
    public boolean hasClass(String name) {
        return loader().findResource(name.replace('.', '/') + ".class") != null;
    }

    private BindingLoader loader() {
        return LOADERS.computeIfAbsent(this, _ -> new BindingLoader(version, jars));
    }

    /** Returns the newest release of a series that a cache has; otherwise, and for a release, the argument. */
    static String newestIn(String named, Path cache) {
        return Stream.of(Objects.requireNonNullElse(cache.toFile().list(), new String[0]))
                .filter(release -> isVersion(release) && release.startsWith(named + "."))
                .max(VersionOrder.OLDEST_FIRST)
                .orElse(named);
    }

    private static boolean isSeries(String program) {
        return program.matches("\\d+\\.\\d+");
    }

    static boolean isVersion(String program) {
        return program.matches("\\d+\\.\\d+\\.\\d+");
    }

    static Optional<String> tooOld(String version) {
        return version.matches("(3\\.(9|\\d\\d+)|([4-9]|\\d\\d+)\\.\\d+)\\b.*")
                ? Optional.empty()
                : Optional.of("Kafka " + version + " is not supported; use 3.9 or later");
    }

    /** Takes the jars in a directory, or in {@code libs} of an unpacked Kafka. */
    private static KafkaRelease in(Path directory) {
        Path libs = Files.isDirectory(directory.resolve("libs")) ? directory.resolve("libs") : directory;
        List<Path> jars = jarsIn(libs);
        List<String> versions = jars.stream()
                .map(jar -> SERVER_JAR.matcher(String.valueOf(jar.getFileName())))
                .filter(Matcher::matches)
                .map(jar -> jar.group(1))
                .toList();
        if (versions.isEmpty()) {
            throw new UsageException("--binary: " + libs + " has no kafka_2.13-VERSION.jar; name an unpacked Kafka, or"
                    + " a directory with its jars");
        }
        if (versions.size() > 1) {
            throw new UsageException(
                    "--binary: " + libs + " mixes versions (" + String.join(", ", versions) + "); delete the old jars");
        }
        tooOld(versions.get(0)).ifPresent(reason -> {
            throw new UsageException("--binary: " + reason);
        });
        return new KafkaRelease(versions.get(0), directory, jars);
    }

    private static List<Path> jarsIn(Path directory) {
        try {
            return DirectoryTree.entries(directory).stream()
                    .filter(file -> file.toString().endsWith(".jar"))
                    .filter(file -> !NO_CODE.matcher(file.toString()).matches())
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UsageException("--binary: cannot read " + directory + " (" + e + ")", e);
        }
    }
}
