package io.schism.ratis.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.admin.NodeLinkage;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.linkage.LinkageLog;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Subprocess;
import io.schism.checkers.UsageException;
import io.schism.ratis.spi.node.WarmupCluster;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis that the nodes run. Immutable.
 *
 * @param sha256 the digest of all jars and class files of Ratis, in the order of their names, since a patched build
 *     reports the version of its release
 * @param isRelease whether it is known to be the unmodified release of its version
 * @param jars the jars that take the place of Schism's own; empty for those
 * @param classPath the class path of a node
 */
record RatisBuild(String version, String sha256, boolean isRelease, List<Path> jars, String classPath) {
    /** The digests of the published releases. Before adding one, check which bugs in {@code ratis.yaml} it has. */
    private static final Set<String> RELEASES = Set.of(
            "78adfc2f778dce0ec87f32ddc9639a0bda69227baed91c148f5d42119f9da0bf", // 3.0.0
            "0a983f2347b1ce92799155a18239cbf67b7d102d67381e9e0515bbc8caf57130", // 3.0.1
            "9a17989d6c616bfde745d61fae9d475e7c06a53fe28273ade143a8efed350ed9", // 3.1.0
            "eb6d91ccf01109e7ef400afa897156d340fbda1421525d6d2f1631d2eaf89fa4", // 3.1.1
            "07541130963759248efb5881fd783d1fa1adb192436859878ccd87d9e6886db9", // 3.1.2
            "7f8ee55285358979ae1bf36e56140e26881991802507f97367564a844c0fc617", // 3.1.3
            "3423398a309ccf1234f95c08097e49d600c8af17d77e742ce6952bce8e7e80ad", // 3.2.0
            "c4874b2d6cce506eabef2ffe39f1bdf74e0bf8bc88676c7854d43bf3061d1b89", // 3.2.1
            "053f3c72f805f9edfa5ea2d245eb188010330e2b8b8834eaa57d8b9fb36b43d3", // 3.2.2
            "81a309dd1754b5f8d693a95edf3cd2e6df9a97d6f0d28801329c515f4e80954e", // 3.3.0
            "182eb89106933035ff2e58f65de64b091ecbae4b0cbbd5e3d1cc80c9af20419a"); // 3.3.1

    private static final Duration LINK_TIMEOUT = Duration.ofMinutes(2);
    /** The builds that link with the node, each with the class-data archive that its rehearsal may have left. */
    private static final Map<RatisBuild, Path> LINKED = new ConcurrentHashMap<>();

    /** The latest build of each {@code --binary}, which a search asks for in most episodes. */
    private static final Map<String, Found> FOUND = new ConcurrentHashMap<>();

    private static @Nullable RatisBuild current;

    /** A build with the sizes and modification times of its jars. */
    private record Found(RatisBuild build, List<Long> attributes) {
        static Found now(RatisBuild build) {
            return new Found(
                    build,
                    build.jars().stream()
                            .map(Path::toFile)
                            .flatMap(jar -> Stream.of(jar.length(), jar.lastModified()))
                            .toList());
        }
    }

    /**
     * Returns the build on Schism's own class path.
     *
     * @throws UsageException if it is absent, incomplete or too old
     */
    static synchronized RatisBuild current() {
        if (current == null) {
            RatisModules.requireForClusters(RatisBuild.class.getClassLoader());
            current = of(RatisBuild.class.getClassLoader());
        }
        return current;
    }

    /**
     * Returns the build that a value of {@code --binary} selects.
     *
     * @throws UsageException if a jar is missing or incompatible
     * @throws EnvironmentException if a release cannot be downloaded
     */
    static RatisBuild select(Optional<String> program, Consumer<String> progress) {
        RatisBuild build = find(program, progress);
        if (!build.jars().isEmpty()) {
            var _ = LINKED.computeIfAbsent(build, first -> first.link("--binary: " + program.orElseThrow()));
        }
        return build;
    }

    /**
     * Like {@link #select(Optional, Consumer)}, but starts no JVM to check that the node links with the build.
     */
    static RatisBuild find(Optional<String> program, Consumer<String> progress) {
        // Schism decodes the messages of any build with its own.
        RatisBuild own = current();
        if (program.isEmpty() || (own.isRelease() && program.get().equals(own.version()))) {
            return own;
        }
        Found found = FOUND.get(program.get());
        if (found == null || !found.equals(Found.now(found.build()))) {
            found = Found.now(of(RatisJars.select(program.get(), progress)));
            FOUND.put(program.get(), found);
        }
        return found.build();
    }

    /** Like {@link #select(Optional, Consumer)}, with the classes of an application. Its own Ratis is the default. */
    static RatisBuild select(ClassLoader application, Optional<String> program, Consumer<String> progress) {
        List<Path> entries = classPathOf(application);
        Optional<RatisJars> own = RatisJars.on(entries);
        RatisBuild ratis = own.map(RatisBuild::of).orElseGet(RatisBuild::current);
        List<Path> preferred = List.of();
        if (program.isPresent() && !(ratis.isRelease() && program.get().equals(ratis.version()))) {
            ratis = of(RatisJars.select(program.get(), progress));
            preferred = ratis.jars();
        }
        if (!ratis.isRelease() || !preferred.isEmpty()) {
            var _ = LINKED.computeIfAbsent(ratis, first -> first.link("Ratis " + first.version()));
        }
        String classPath = Stream.concat(preferred.stream(), entries.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        return new RatisBuild(ratis.version(), ratis.sha256(), ratis.isRelease(), preferred, classPath);
    }

    /** Returns the entries of a plug-in, followed by those of this JVM. */
    private static List<Path> classPathOf(ClassLoader application) {
        Set<Path> entries = new LinkedHashSet<>();
        for (ClassLoader loader = application; loader != null; loader = loader.getParent()) {
            if (loader instanceof URLClassLoader urls) {
                Stream.of(urls.getURLs())
                        .map(url -> Path.of(URI.create(url.toString())))
                        .forEach(entries::add);
            }
        }
        for (Path entry : JvmOptions.classPathEntries(System.getProperty("java.class.path"))) {
            entries.add(entry.toAbsolutePath());
        }
        return List.copyOf(entries);
    }

    static RatisBuild of(RatisJars selected) {
        List<Path> jars = List.copyOf(selected.files().values());
        Stream<Path> others = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry -> !selected.replaces(entry));
        String classPath = Stream.concat(jars.stream(), others)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        try {
            String sha256 = digest(jars);
            return new RatisBuild(
                    selected.version(), sha256, selected.downloaded() || RELEASES.contains(sha256), jars, classPath);
        } catch (IOException e) {
            throw new UsageException("--binary: cannot read a jar (" + e + ")", e);
        }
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
            String sha256 = digest(files);
            return new RatisBuild(
                    Objects.requireNonNullElse(RaftServer.class.getPackage().getImplementationVersion(), "unknown"),
                    sha256,
                    RELEASES.contains(sha256),
                    List.of(),
                    System.getProperty("java.class.path"));
        } catch (IOException | URISyntaxException e) {
            throw new EnvironmentException("cannot read Ratis from the class path (" + e + "); reinstall Schism", e);
        }
    }

    /** Returns the commit that the build of Ratis has recorded in the user's jars. */
    Optional<String> commit() {
        Properties properties = new Properties();
        for (Path path : jars) {
            try (JarFile jar = new JarFile(path.toFile())) {
                JarEntry entry = jar.getJarEntry("ratis-version.properties");
                if (entry != null) {
                    properties.load(jar.getInputStream(entry));
                }
            } catch (IOException e) {
                throw new EnvironmentException("cannot read " + path + ": " + e.getMessage(), e);
            }
        }
        return Optional.ofNullable(properties.getProperty("revision"))
                .filter(revision -> revision.matches("[0-9a-f]{40}"))
                .map(revision -> revision.substring(0, 12));
    }

    private static String digest(List<Path> files) throws IOException {
        return KnownDigests.of(files.stream()
                .filter(file -> !RatisJars.isAuxiliary(file))
                .sorted(Comparator.comparing(Path::getFileName))
                .distinct()
                .toList());
    }

    /** Returns the options that speed up a local node's start. The launcher's archive fits only the bundled jars. */
    List<String> classDataOptions() {
        Path archive = LINKED.get(this);
        return archive == null || archive.toFile().length() == 0
                ? List.of()
                : List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off");
    }

    /** A node that cannot link would crash, which must not count against the build. Returns a class-data archive. */
    private Path link(String subject) {
        try {
            Path archive = ScratchFiles.fileUntilExit("ratis", ".jsa");
            Path scratch = ScratchFiles.directory("ratis");
            try {
                List<String> command = new ArrayList<>(RatisSystem.JVM);
                command.addAll(List.of("-XX:ArchiveClassesAtExit=" + archive, "-Xlog:cds*=off"));
                command.addAll(List.of(WarmupCluster.class.getName(), scratch.toString()));
                ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
                JvmOptions.withoutInherited(builder);
                builder.environment().put("CLASSPATH", classPath);
                Subprocess.Result result = Subprocess.run(LINK_TIMEOUT, builder);
                // A JVM that only cannot write the archive also exits with an error.
                Optional<String> unlinked = NodeLinkage.explain(
                        LinkageLog.of(result.output().lines().toList()), classPath);
                if (result.exitCode() != 0 && unlinked.isPresent()) {
                    throw new UsageException(subject + " is incompatible with Schism's node: " + unlinked.get());
                }
            } catch (Subprocess.TimedOutException e) {
                // It has linked far enough to hang, which the run will show.
            } finally {
                ScratchFiles.remove(scratch);
            }
            return archive;
        } catch (IOException e) {
            throw new EnvironmentException(subject + " cannot be tried out (" + e.getMessage() + ")", e);
        }
    }
}
