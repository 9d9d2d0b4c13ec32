package io.schism.linux.spi.image;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.system.Database;
import io.schism.api.system.Packaged;
import io.schism.api.system.Packaging;
import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Subprocess;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Specifies an image assembled from local files, which a container environment builds. Immutable.
 *
 * @see Packaged
 */
public final class ImageSpec {
    private static final Duration PROGRAM_TIMEOUT = Duration.ofMinutes(10);
    /** The prefix of the repository name of every image that Schism builds. */
    public static final String REPOSITORY_PREFIX = "schism/";

    /** The path of the Java runtime in an image of Java nodes. */
    public static final String RUNTIME = "/opt/runtime";

    private static final String JARS = "/opt/schism";
    private static final String MODULES = "java.se,jdk.unsupported,jdk.management,jdk.httpserver,jdk.net,jdk.zipfs";

    /**
     * The libraries that the native code in jars such as RocksDB needs, even if the JVM does not link to them: those
     * that glibc 2.34 merged into libc, and the C++ runtime, which Temurin links statically.
     */
    private static final List<String> JNI_LIBRARIES =
            List.of("libpthread.so.0", "libdl.so.2", "librt.so.1", "libutil.so.1", "libstdc++.so.6", "libgcc_s.so.1");

    private final String reference;
    private final String description;
    private final Supplier<RootFilesystem> filesystem;

    /**
     * Creates an image specification.
     *
     * @param reference the repository and tag; the tag must change whenever the content does
     * @param description a human-readable description of the content
     * @param filesystem collects the files; called only if the image has to be built
     */
    public ImageSpec(String reference, String description, Supplier<RootFilesystem> filesystem) {
        this.reference = reference;
        this.description = description;
        this.filesystem = filesystem;
    }

    /**
     * Specifies an image with local binaries in {@code /usr/bin}, plus their shared libraries.
     *
     * @param name the image name; {@code etcd} becomes {@code schism/etcd}
     * @param version the prefix of the tag
     * @param programs the paths of the binaries, main binary first
     */
    public static ImageSpec ofPrograms(String name, String version, List<Path> programs) {
        List<Path> all = List.copyOf(programs);
        return new ImageSpec(
                REPOSITORY_PREFIX + name + ":" + version + "-" + digest(all, Map.of()),
                all.get(0) + " " + version,
                () -> {
                    RootFilesystem files = new RootFilesystem().directory("/data");
                    all.forEach(program -> files.programAt(program, "/usr/bin/" + program.getFileName()));
                    return files;
                });
    }

    /**
     * Specifies the image of a system's nodes.
     *
     * @param name the name of the system; {@code my-store} becomes the image {@code schism/my-store}
     */
    public static ImageSpec of(String name, Packaging packaging) {
        String repository = repository(name);
        return packaging instanceof Packaging.NativePrograms programs
                ? ofPrograms(repository, programs.version(), programs.programs())
                : ofClassPath(repository, ((Packaging.JavaClassPath) packaging).classPath());
    }

    /**
     * Specifies the image of a database's nodes.
     *
     * @param program the first word of a node's command line; empty for the binary that nodes initially run
     * @throws EnvironmentException if the database is not {@link Packaged}, or its files are not on this machine
     */
    public static ImageSpec of(Database database, Optional<String> program) {
        return of(database.name(), packaging(database, program));
    }

    /** Returns the files of a database's nodes; see {@link #of(Database, Optional)}. */
    public static Packaging packaging(Database database, Optional<String> program) {
        Packaged packaged = Packaged.of(database)
                .orElseThrow(
                        () -> new EnvironmentException(
                                database.name()
                                        + " does not define an image for its nodes; implement Packaged, use --env local, or use --env docker with --image"));
        return program.map(packaged::packaging).orElseGet(packaged::packaging);
    }

    private static ImageSpec ofClassPath(String name, String classPath) {
        List<Path> digestInputs = new ArrayList<>(entries(classPath).sorted().toList());
        digestInputs.add(javaHome().resolve("release"));
        // The same classes in another local directory get another path in the image, and so need another tag.
        byte[] layout = (describeRuntime(MODULES) + " " + JNI_LIBRARIES + " " + classPathInImage(classPath))
                .getBytes(StandardCharsets.UTF_8);
        return new ImageSpec(
                REPOSITORY_PREFIX + name + ":" + digest(digestInputs, Map.of("layout", layout)),
                name + " on " + System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
                () -> withClassPath(classPath));
    }

    /**
     * Specifies an image that adds a class path to another, and takes no program from this machine.
     *
     * @param base the Dockerfile instructions for an image that has a Java runtime
     */
    public static ImageSpec ofClassPathOn(String name, String base, String description, String classPath) {
        byte[] layout = (base + " " + classPathInImage(classPath)).getBytes(StandardCharsets.UTF_8);
        return new ImageSpec(
                REPOSITORY_PREFIX + repository(name) + ":"
                        + digest(entries(classPath).sorted().toList(), Map.of("layout", layout)),
                description,
                () -> addClassPath(new RootFilesystem(base), classPath));
    }

    private static String repository(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    }

    /** Returns a file system with a class path and a Java runtime. */
    public static RootFilesystem withClassPath(String classPath) {
        return addClassPath(withRuntime(new RootFilesystem(), MODULES).besideLibc(JNI_LIBRARIES), classPath);
    }

    private static RootFilesystem addClassPath(RootFilesystem files, String classPath) {
        files.directory("/data");
        entries(classPath).sorted().forEach(entry -> {
            if (Files.isDirectory(entry)) {
                files.tree(entry, JARS + "/" + classesDirectory(entry));
            } else {
                files.file(entry, JARS + "/" + entry.getFileName());
            }
        });
        return files;
    }

    /**
     * Translates a local command line for an image. Native programs are invoked by name;
     * {@code java} and its class path are mapped to their paths in the image.
     */
    public static LaunchSpec inImage(LaunchSpec localLaunch) {
        List<String> command = new ArrayList<>(localLaunch.command());
        String program = Path.of(command.get(0)).getFileName().toString();
        command.set(0, program.equals("java") ? RUNTIME + "/bin/java" : program);
        for (int i = 1; program.equals("java") && i < command.size() - 1; i++) {
            if (List.of("-cp", "-classpath", "--class-path").contains(command.get(i))) {
                command.set(i + 1, classPathInImage(command.get(i + 1)));
                break;
            }
        }
        Map<String, String> environment = new HashMap<>(localLaunch.environment());
        environment.computeIfPresent("CLASSPATH", (name, path) -> classPathInImage(path));
        return new LaunchSpec(command, environment, localLaunch.files());
    }

    /** Returns the repository and tag, such as {@code schism/etcd:3.4.23-0123456789ab}. */
    public String reference() {
        return reference;
    }

    public String description() {
        return description;
    }

    /** Returns the tag, which changes with the content. It consists of letters, digits, dots and dashes. */
    public String tag() {
        return reference.substring(reference.indexOf(':') + 1);
    }

    /** Writes the files as a tar archive, under {@code rootfs/}. */
    public void writeTo(OutputStream out) throws IOException {
        filesystem().writeTo(out);
    }

    public RootFilesystem filesystem() {
        return filesystem.get();
    }

    /** Returns what {@link #withRuntime} adds, as an input of a tag. */
    public static String describeRuntime(String modules) {
        return modules + " with class data";
    }

    /** Adds a Java runtime with the given modules, built by jlink from the current JDK. */
    public static RootFilesystem withRuntime(RootFilesystem files, String modules) {
        try {
            Path tempDirectory = ScratchFiles.directory("image");
            Path runtime = tempDirectory.resolve("runtime");
            output(
                    javaHome().resolve("bin/jlink").toString(),
                    // jlink is short-lived, so C1 and the serial collector halve its CPU time.
                    "-J-XX:TieredStopAtLevel=1",
                    "-J-XX:+UseSerialGC",
                    "--add-modules",
                    modules,
                    "--strip-debug",
                    "--no-header-files",
                    "--no-man-pages",
                    "--output",
                    runtime.toString());
            addClassData(runtime);
            return files.tree(runtime, RUNTIME).afterWrite(() -> delete(tempDirectory));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory for jlink: " + e.getMessage(), e);
        }
    }

    /** Adds the JDK's class-data archive, without which every JVM of an image starts several times as slowly. */
    private static void addClassData(Path runtime) {
        try {
            output(runtime.resolve("bin/java").toString(), "-XX:+UseSerialGC", "-Xshare:dump");
        } catch (EnvironmentException e) {
            // The runtime works without it. The temporary directory may be mounted noexec.
        }
    }

    private static void delete(Path directory) {
        try {
            ScratchFiles.remove(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Path javaHome() {
        return Path.of(System.getProperty("java.home"));
    }

    /** Returns the class directories and jars on the harness's class path. */
    public static Stream<Path> classPath() {
        return entries(System.getProperty("java.class.path"));
    }

    /** An image has all jars in one directory, so the first with a name wins, as its classes would. */
    private static Stream<Path> entries(String classPath) {
        Set<Path> names = new HashSet<>();
        return JvmOptions.classPathEntries(classPath).stream()
                .filter(entry -> Files.isDirectory(entry) || names.add(entry.getFileName()));
    }

    /** Translates a local class path to its location in an image that contains it. */
    public static String classPathInImage(String classPath) {
        List<String> imagePaths = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                imagePaths.add(JARS + "/" + classesDirectory(path));
            } else if (entry.endsWith("*")) {
                imagePaths.add(JARS + "/*");
            } else {
                imagePaths.add(JARS + "/" + path.getFileName());
            }
        }
        return String.join(":", imagePaths.stream().distinct().toList());
    }

    private static String classesDirectory(Path directory) {
        // Tests run with the target/classes directories of several modules, so each needs a distinct name.
        return "classes-" + Integer.toHexString(directory.toString().hashCode());
    }

    /**
     * Returns 12 hex digits of a SHA-256 hash over the files at or under {@code paths} and the in-memory
     * {@code inlineFiles}.
     */
    public static String digest(List<Path> paths, Map<String, byte[]> inlineFiles) {
        try {
            MessageDigest digest = Sha256.newDigest();
            for (Path path : paths) {
                try (Stream<Path> files = Files.walk(path)) {
                    for (Path file :
                            (Iterable<Path>) files.filter(Files::isRegularFile).sorted()::iterator) {
                        digest.update(file.getFileName().toString().getBytes(StandardCharsets.UTF_8));
                        // A directory of classes would leave thousands of entries in the cache.
                        String content = file.equals(path) ? KnownDigests.of(List.of(file)) : Sha256.of(file);
                        digest.update(content.getBytes(StandardCharsets.UTF_8));
                    }
                }
            }
            for (Map.Entry<String, byte[]> content : new TreeMap<>(inlineFiles).entrySet()) {
                digest.update(content.getKey().getBytes(StandardCharsets.UTF_8));
                digest.update(content.getValue());
            }
            return HexFormat.of().formatHex(digest.digest()).substring(0, 12);
        } catch (IOException e) {
            throw new EnvironmentException("cannot read the input files of an image: " + e.getMessage(), e);
        }
    }

    /** Runs a command and returns its combined stdout and stderr. */
    private static String output(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            Subprocess.Result result = Subprocess.run(PROGRAM_TIMEOUT, JvmOptions.withoutInherited(builder));
            if (result.exitCode() != 0) {
                throw new EnvironmentException(String.join(" ", command) + " failed: "
                        + result.output().strip());
            }
            return result.output();
        } catch (IOException e) {
            throw new EnvironmentException("cannot run " + command[0] + ": " + e.getMessage(), e);
        }
    }
}
