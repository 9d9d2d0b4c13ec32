package io.schism.ratis.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.BuildFiles;
import io.schism.base.InputException;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.maven.spi.JarDirectory;
import io.schism.maven.spi.MavenRepositories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The jars that {@code --binary} selects: those below a directory, or those of a release.
 *
 * @param files the jar of each module
 * @param downloaded whether they are those of a release
 */
record RatisJars(String version, Map<String, Path> files, boolean downloaded) {
    private static final Pattern RELEASE = Pattern.compile("\\d+\\.\\d+\\.\\d+");
    private static final Pattern JAR =
            Pattern.compile("ratis-([a-z-]+)-(\\d.*?)(?<!-tests|-sources|-javadoc|-shaded)\\.jar");
    private static final Set<String> REQUIRED = RatisModules.REQUIRED.keySet();
    /** A directory may lack it, if the bundled one links with its other jars. */
    private static final String METRICS = RatisModules.METRICS;
    /** It has a version of its own, and is not built with Ratis. */
    private static final String THIRD_PARTY = "thirdparty-misc";

    private static final String CACHE_PREFIX = "ratis/";
    private static final int MAX_DEPTH = 8;

    /** Returns why a value of {@code --binary} names neither a directory nor a supported release. */
    static Optional<String> unsupportedReason(String program) {
        if (RELEASE.matcher(program).matches()) {
            return RatisModules.tooOldForClusters(program);
        }
        return Files.isDirectory(Path.of(program))
                ? Optional.empty()
                : Optional.of("ratis " + program + " is not available; name a directory with Ratis' jars, or a release"
                        + " such as 3.2.1");
    }

    /**
     * Finds the jars, and downloads those of a release once.
     *
     * @throws UsageException if a jar is missing or ambiguous
     * @throws EnvironmentException if the release cannot be downloaded
     */
    static RatisJars select(String program, Consumer<String> progress) {
        unsupportedReason(program).ifPresent(reason -> {
            throw new UsageException("--binary: " + reason);
        });
        if (!RELEASE.matcher(program).matches()) {
            return below(Path.of(program).toAbsolutePath().normalize());
        }
        Path directory = cached(program);
        if (!Files.isDirectory(directory)) {
            progress.accept("downloading Ratis " + program);
            download(program, directory);
        }
        return new RatisJars(program, below(directory).files(), true);
    }

    private static Path cached(String release) {
        return SearchPath.cache(System.getenv()).resolve(CACHE_PREFIX + release).toAbsolutePath();
    }

    /** Returns only the jars of a build, since its directory may be a source tree; empty for Schism's own release. */
    static Optional<BuildFiles> filesOf(String program) {
        if (unsupportedReason(program).isPresent()) {
            return Optional.empty();
        }
        List<Path> jars = RatisBuild.find(Optional.of(program), line -> {}).jars();
        if (jars.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                RELEASE.matcher(program).matches()
                        ? new BuildFiles(cached(program), jars, Optional.of(CACHE_PREFIX + program))
                        : new BuildFiles(Path.of(program).toAbsolutePath().normalize(), jars, Optional.empty()));
    }

    /** Takes the jar of each module that is nearest to the directory, since a source tree has copies further down. */
    static RatisJars below(Path directory) {
        Map<String, Path> files = new TreeMap<>();
        Map<String, String> versions = new TreeMap<>();
        for (Path file : walk(directory)) {
            Matcher jar = JAR.matcher(file.getFileName().toString());
            String module = jar.matches() ? jar.group(1) : "";
            if (!isUsed(module)) {
                continue;
            }
            Path first = files.computeIfAbsent(module, none -> file);
            if (!first.getFileName().equals(file.getFileName())) {
                throw ambiguous(directory, first, file);
            }
            versions.put(module, jar.group(2));
        }
        String version = versions.getOrDefault("server", "");
        RatisModules.tooOldForClusters(version).ifPresent(reason -> {
            throw new UsageException("--binary: " + reason);
        });
        List<String> missing = REQUIRED.stream()
                .filter(module -> !files.containsKey(module))
                .map(module -> "ratis-" + module)
                .toList();
        if (!missing.isEmpty()) {
            throw new UsageException("--binary: " + directory + " has no jar of " + String.join(", ", missing)
                    + "; build Ratis there with mvn package -DskipTests, or copy the jars into it");
        }
        files.forEach((module, file) -> {
            if (!module.equals(THIRD_PARTY)
                    && !RatisModules.fits(module, versions.getOrDefault(module, version), version)) {
                throw ambiguous(directory, files.getOrDefault("server", file), file);
            }
        });
        return new RatisJars(version, files, false);
    }

    private static boolean isUsed(String module) {
        return REQUIRED.contains(module) || List.of(METRICS, THIRD_PARTY).contains(module);
    }

    private static InputException ambiguous(Path directory, Path one, Path other) {
        return new UsageException("--binary: " + directory + " mixes versions (" + directory.relativize(one) + ", "
                + directory.relativize(other) + "); delete the old jars");
    }

    private static List<Path> walk(Path directory) {
        try (Stream<Path> all = Files.walk(directory.toRealPath(), MAX_DEPTH)) {
            Path real = directory.toRealPath();
            return all.filter(Files::isRegularFile)
                    .map(file -> directory.resolve(real.relativize(file)))
                    .sorted(Comparator.comparingInt(Path::getNameCount).thenComparing(Comparator.naturalOrder()))
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new UsageException("--binary: cannot read " + directory + " (" + e + ")", e);
        }
    }

    /** Returns whether a file is the jar of a module that does not identify a build, such as that of the metrics. */
    static boolean isAuxiliary(Path file) {
        Matcher jar = JAR.matcher(String.valueOf(file.getFileName()));
        return jar.matches() && !REQUIRED.contains(jar.group(1));
    }

    /** Returns the first jar of each module on a class path, or empty if there is no jar of the server. */
    static Optional<RatisJars> on(List<Path> classPath) {
        Map<String, Path> files = new TreeMap<>();
        Map<String, String> versions = new TreeMap<>();
        for (Path entry : classPath) {
            Matcher jar = JAR.matcher(String.valueOf(entry.getFileName()));
            if (jar.matches() && isUsed(jar.group(1))) {
                files.putIfAbsent(jar.group(1), entry);
                versions.putIfAbsent(jar.group(1), jar.group(2));
            }
        }
        return Optional.ofNullable(versions.get("server")).map(version -> new RatisJars(version, files, false));
    }

    /** Returns whether one of these jars takes the place of an entry of Schism's own class path. */
    boolean replaces(Path entry) {
        Matcher jar = JAR.matcher(String.valueOf(entry.getFileName()));
        return jar.matches() && files.containsKey(jar.group(1));
    }

    private static List<Path> resolve(MavenRepositories maven, String version) throws IOException {
        List<String> modules = REQUIRED.stream()
                .map(module -> RatisModules.coordinates(module, version))
                .toList();
        List<String> withMetrics = new ArrayList<>(modules);
        withMetrics.add(RatisModules.coordinates(METRICS, version));
        try {
            return maven.jarsWithDependencies(withMetrics, RatisModules.RATIS.group());
        } catch (IOException e) {
            if (!RatisModules.fits(METRICS, RatisModules.RATIS.tested(), version)) {
                throw e;
            }
            // Not every release has the metrics, and the bundled ones will do for this one.
            return maven.jarsWithDependencies(modules, RatisModules.RATIS.group());
        }
    }

    private static void download(String version, Path directory) {
        try {
            JarDirectory.install(directory, Optional.empty(), maven -> resolve(maven, version));
        } catch (IOException e) {
            throw new EnvironmentException(
                    "Ratis " + version + " cannot be downloaded (" + e.getMessage()
                            + "); check the version and ~/.m2/settings.xml, or give --binary a directory with the jars",
                    e);
        } catch (NoClassDefFoundError e) {
            throw new EnvironmentException(
                    "downloading Ratis " + version
                            + " needs io.schism:schism-maven; add that dependency, or name a directory with the jars",
                    e);
        }
    }
}
