package io.schism.api.spi.process;

import io.schism.base.spi.file.KnownDigests;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Another build of a Java library, whose classes take precedence over those on the class path.
 *
 * @param files its jars, classes and resources, in the order of their paths
 */
public record LibraryBuild(List<Path> classPath, List<Path> files) {
    /** Returns whether a value of {@code --binary} names a jar or a directory, rather than a program. */
    public static boolean isNamedBy(String binary) {
        return binary.endsWith(".jar") || Files.isDirectory(Path.of(binary));
    }

    /**
     * Reads a jar, or a directory of jars or classes. As in Maven's {@code target}, these may be in {@code classes}.
     *
     * @param nodeClass a class whose loader has the usual build of the library
     * @throws UsageException if it cannot be read, or replaces no class that the nodes can load
     */
    public static LibraryBuild of(Path path, Class<?> nodeClass) {
        try (Stream<Path> all = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
            Path root = Files.isDirectory(path.resolve("classes")) ? path.resolve("classes") : path;
            List<Path> files = all.filter(Files::isRegularFile).sorted().toList();
            List<Path> jars = files.stream()
                    .filter(file -> file.toString().endsWith(".jar"))
                    .toList();
            List<String> classes = files.stream()
                    .filter(file -> file.startsWith(root) && file.toString().endsWith(".class"))
                    .map(file -> root.relativize(file).toString())
                    .toList();
            // Otherwise the tested build would be its own reference, and every failure would be old.
            if (!replacesAny(classes.isEmpty() ? entriesOf(jars) : classes, nodeClass)) {
                throw new UsageException(
                        path + " has no class of the library; name its jar, or a directory with its jars or classes");
            }
            List<Path> content = files.stream()
                    .filter(file -> jars.contains(file) || (!classes.isEmpty() && file.startsWith(root)))
                    .toList();
            return new LibraryBuild(
                    Stream.concat(Stream.of(root).filter(Files::isDirectory), jars.stream())
                            .toList(),
                    content);
        } catch (IOException | UncheckedIOException e) {
            throw new UsageException(
                    "cannot read " + path + "; name the library's jar, or a directory with its jars or classes", e);
        }
    }

    /**
     * Reads all files and returns their digest.
     *
     * @throws UsageException if one cannot be read
     */
    public String sha256() {
        try {
            return KnownDigests.of(files);
        } catch (IOException e) {
            throw new UsageException("cannot read the build in " + classPath + "; check its permissions", e);
        }
    }

    private static boolean replacesAny(List<String> files, Class<?> nodeClass) {
        return files.stream()
                .filter(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))
                .anyMatch(name -> nodeClass.getClassLoader().getResource(name) != null);
    }

    private static List<String> entriesOf(List<Path> jars) throws IOException {
        List<String> names = new ArrayList<>();
        for (Path file : jars) {
            try (JarFile jar = new JarFile(file.toFile())) {
                jar.stream().map(JarEntry::getName).forEach(names::add);
            }
        }
        return names;
    }
}
