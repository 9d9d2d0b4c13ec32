package io.schism.api.spi.process;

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
 * @param sha256 the digest of its jars and class files, in the order of their paths
 */
public record LibraryBuild(List<Path> classPath, String sha256) {
    /** Returns whether a value of {@code --binary} names a jar or a directory, rather than a program. */
    public static boolean isNamedBy(String binary) {
        return binary.endsWith(".jar") || Files.isDirectory(Path.of(binary));
    }

    /**
     * Reads a jar, or a directory of jars or classes.
     *
     * @param nodeClass a class whose loader has the usual build of the library
     * @throws IllegalArgumentException if it cannot be read, or replaces no class that the nodes can load
     */
    public static LibraryBuild of(Path path, Class<?> nodeClass) {
        try (Stream<Path> all = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
            List<Path> files = all.filter(file ->
                            file.toString().endsWith(".jar") || file.toString().endsWith(".class"))
                    .sorted()
                    .toList();
            List<Path> classPath = new ArrayList<>(Files.isDirectory(path) ? List.of(path) : List.of());
            List<String> names = new ArrayList<>();
            for (Path file : files) {
                if (file.toString().endsWith(".jar")) {
                    classPath.add(file);
                    try (JarFile jar = new JarFile(file.toFile())) {
                        jar.stream().map(JarEntry::getName).forEach(names::add);
                    }
                } else {
                    names.add(path.relativize(file).toString());
                }
            }
            // Otherwise the tested build would be its own reference, and every failure would be old.
            if (names.stream()
                    .filter(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))
                    .allMatch(name -> nodeClass.getClassLoader().getResource(name) == null)) {
                throw new IllegalArgumentException(
                        path + " has no class of the library; name its jar, or a directory with its jars or classes");
            }
            return new LibraryBuild(List.copyOf(classPath), Sha256.of(files));
        } catch (IOException | UncheckedIOException e) {
            throw new IllegalArgumentException(
                    "cannot read " + path + "; name the library's jar, or a directory with its jars or classes", e);
        }
    }
}
