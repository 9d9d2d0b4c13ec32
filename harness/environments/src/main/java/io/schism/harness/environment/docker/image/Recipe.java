package io.schism.harness.environment.docker.image;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.ScratchFiles;
import io.schism.nemesis.DirectoryTree;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Specifies an image assembled from local files, which {@link LocalImages#built} builds. Immutable.
 *
 * <p>A system under test declares what its nodes need with {@link #ofPrograms} for native binaries, or with
 * {@link #ofThisProgram} for Java nodes on the harness's class path.
 */
public final class Recipe {
    /** The path of the Java runtime in an image specified by {@link #ofThisProgram}. */
    static final String RUNTIME = "/opt/runtime";

    private static final String JARS = "/opt/schism";
    private static final String MODULES = "java.se,jdk.unsupported,jdk.crypto.ec,jdk.management";

    private final String reference;
    private final String contents;
    private final Supplier<RootFilesystem> filesystem;

    /**
     * Creates an image specification.
     *
     * @param reference the repository and tag; the tag must change whenever the content does
     * @param contents a human-readable description of the content
     * @param filesystem collects the files; called only if the image has to be built
     */
    Recipe(String reference, String contents, Supplier<RootFilesystem> filesystem) {
        this.reference = reference;
        this.contents = contents;
        this.filesystem = filesystem;
    }

    /**
     * Specifies an image with local binaries in {@code /usr/bin}, plus their shared libraries.
     *
     * @param name the image name; {@code etcd} becomes {@code schism/etcd}
     * @param version the prefix of the tag
     * @param programs the paths of the binaries, main binary first
     */
    public static Recipe ofPrograms(String name, String version, List<Path> programs) {
        List<Path> all = List.copyOf(programs);
        return new Recipe(
                LocalImages.FAMILY + name + ":" + version + "-" + digest(all, Map.of()),
                all.get(0) + " " + version,
                () -> {
                    RootFilesystem files = new RootFilesystem().folder("/data");
                    all.forEach(program -> files.programAt(program, "/usr/bin/" + program.getFileName()));
                    return files;
                });
    }

    /**
     * Specifies an image with the harness's class path and a jlink runtime from the current JDK, for nodes that are
     * started with {@code java} and a {@code CLASSPATH}.
     *
     * @param name the image name; {@code raft} becomes {@code schism/raft}
     */
    public static Recipe ofThisProgram(String name) {
        List<Path> classPath = classPath().sorted().toList();
        List<Path> hashed = new ArrayList<>(classPath);
        hashed.add(javaHome().resolve("release"));
        return new Recipe(
                LocalImages.FAMILY + name + ":" + digest(hashed, Map.of()),
                "Schism on " + System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
                Recipe::withThisProgram);
    }

    /** Returns a file system with the harness's class path and a Java runtime. */
    static RootFilesystem withThisProgram() {
        RootFilesystem files = withRuntime(new RootFilesystem().folder("/data"), MODULES);
        classPath().sorted().forEach(entry -> {
            if (Files.isDirectory(entry)) {
                files.tree(entry, JARS + "/" + classesFolder(entry));
            } else {
                files.file(entry, JARS + "/" + entry.getFileName());
            }
        });
        return files;
    }

    /** Returns the repository and tag, such as {@code schism/etcd:3.4.23-0123456789ab}. */
    String reference() {
        return reference;
    }

    public String contents() {
        return contents;
    }

    /** Returns the tag, which changes with the content. It consists of letters, digits, dots and dashes. */
    public String tag() {
        return reference.substring(reference.indexOf(':') + 1);
    }

    /** Writes the files as a tar archive, under {@code rootfs/}. */
    public void writeTo(OutputStream out) throws IOException {
        filesystem().writeTo(out);
    }

    RootFilesystem filesystem() {
        return filesystem.get();
    }

    /** Adds a Java runtime with the given modules, built by jlink from the current JDK. */
    static RootFilesystem withRuntime(RootFilesystem files, String modules) {
        try {
            Path work = ScratchFiles.folder("image");
            Path runtime = work.resolve("runtime");
            Programs.output(
                    javaHome().resolve("bin/jlink").toString(),
                    "--add-modules",
                    modules,
                    "--strip-debug",
                    "--no-header-files",
                    "--no-man-pages",
                    "--output",
                    runtime.toString());
            return files.tree(runtime, RUNTIME).onceWritten(() -> delete(work));
        } catch (IOException e) {
            throw new EnvironmentException("cannot create a temporary directory for jlink: " + e.getMessage(), e);
        }
    }

    private static void delete(Path folder) {
        try {
            DirectoryTree.remove(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path javaHome() {
        return Path.of(System.getProperty("java.home"));
    }

    /** Returns the class directories and jars on the harness's class path. */
    static Stream<Path> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .flatMap(Recipe::expanded);
    }

    private static Stream<Path> expanded(String entry) {
        if (!entry.endsWith("*")) {
            Path path = Path.of(entry);
            return Files.exists(path) ? Stream.of(path) : Stream.empty();
        }
        try (Stream<Path> jars = Files.list(Path.of(entry.substring(0, entry.length() - 1)))) {
            return jars.filter(jar -> jar.toString().endsWith(".jar")).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the harness's class path inside an image specified by {@link #ofThisProgram}. */
    static String classPathInImage() {
        List<String> places = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            Path path = Path.of(entry);
            if (Files.isDirectory(path)) {
                places.add(JARS + "/" + classesFolder(path));
            } else if (entry.endsWith("*")) {
                places.add(JARS + "/*");
            } else {
                places.add(JARS + "/" + path.getFileName());
            }
        }
        return String.join(":", places.stream().distinct().toList());
    }

    private static String classesFolder(Path folder) {
        // Tests run with the target/classes directories of several modules, so each needs a distinct name.
        return "classes-" + Integer.toHexString(folder.toString().hashCode());
    }

    /** Returns 12 hex digits of a SHA-256 hash over the given files, directories and named contents. */
    static String digest(List<Path> paths, Map<String, byte[]> inlineFiles) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path path : paths) {
                try (Stream<Path> files = Files.walk(path)) {
                    for (Path file :
                            (Iterable<Path>) files.filter(Files::isRegularFile).sorted()::iterator) {
                        digest.update(file.getFileName().toString().getBytes(StandardCharsets.UTF_8));
                        digest.update(Files.readAllBytes(file));
                    }
                }
            }
            for (Map.Entry<String, byte[]> content : new TreeMap<>(inlineFiles).entrySet()) {
                digest.update(content.getKey().getBytes(StandardCharsets.UTF_8));
                digest.update(content.getValue());
            }
            return HexFormat.of().formatHex(digest.digest()).substring(0, 12);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        } catch (IOException e) {
            throw new EnvironmentException("cannot read the input files of an image: " + e.getMessage(), e);
        }
    }
}
