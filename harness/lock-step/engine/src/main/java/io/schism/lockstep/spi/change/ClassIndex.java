package io.schism.lockstep.spi.change;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;
import shaded.schism.org.objectweb.asm.ClassReader;
import shaded.schism.org.objectweb.asm.tree.ClassNode;

/** The class files of one build, as far as they can differ from those of another. Not thread-safe. */
final class ClassIndex implements AutoCloseable {
    private static final String SUFFIX = ".class";

    private final NavigableMap<String, ClassFile> classes = new TreeMap<>();
    private final List<ZipFile> jars = new ArrayList<>();

    private interface Content {
        InputStream open() throws IOException;
    }

    private record ClassFile(long checksum, Content content) {}

    /** Adds a class path, and what the fallback provides in place of the other build's jars and directories. */
    void addBuild(List<Path> classPath, List<Path> otherClassPath, ClassLoader fallback) throws IOException {
        for (Path entry : classPath) {
            list(entry).forEach(classes::putIfAbsent);
        }
        for (Path entry : otherClassPath) {
            Set<String> names = list(entry).keySet();
            boolean isJar = !Files.isDirectory(entry);
            // A class that is missing from this build's version of a jar is new, even if the fallback has it.
            if (!isJar || names.stream().noneMatch(classes::containsKey)) {
                for (String name : names) {
                    addFallback(name, fallback, isJar);
                }
            }
        }
    }

    private void addFallback(String name, ClassLoader fallback, boolean withItsJar) throws IOException {
        URL url = classes.containsKey(name) ? null : fallback.getResource(name + SUFFIX);
        if (url == null) {
            return;
        }
        if (withItsJar && url.openConnection() instanceof JarURLConnection jar) {
            list(Path.of(URI.create(jar.getJarFileURL().toString()))).forEach(classes::putIfAbsent);
        } else {
            classes.put(name, withChecksum(url::openStream));
        }
    }

    private Map<String, ClassFile> list(Path entry) throws IOException {
        Map<String, ClassFile> found = new TreeMap<>();
        if (Files.isDirectory(entry)) {
            Path root = entry.toRealPath();
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.toList()) {
                    Optional<String> name = className(root.relativize(file).toString());
                    if (name.isPresent()) {
                        found.put(name.get(), withChecksum(() -> Files.newInputStream(file)));
                    }
                }
            }
        } else {
            ZipFile jar = new ZipFile(entry.toFile());
            jars.add(jar);
            jar.stream()
                    .forEach(file -> className(file.getName())
                            .ifPresent(name ->
                                    found.put(name, new ClassFile(file.getCrc(), () -> jar.getInputStream(file)))));
        }
        return found;
    }

    /** Names with a dash are not classes: {@code META-INF}, {@code module-info} and {@code package-info}. */
    private static Optional<String> className(String path) {
        return path.endsWith(SUFFIX) && !path.contains("-")
                ? Optional.of(path.substring(0, path.length() - SUFFIX.length()))
                : Optional.empty();
    }

    private static ClassFile withChecksum(Content content) throws IOException {
        try (InputStream in = content.open()) {
            CRC32 checksum = new CRC32();
            checksum.update(in.readAllBytes());
            return new ClassFile(checksum.getValue(), content);
        }
    }

    /** Returns the internal names of the top-level classes with a class file that the other build lacks, in order. */
    Set<String> differingFrom(ClassIndex other) {
        Set<String> names = new TreeSet<>();
        classes.forEach((name, file) -> {
            ClassFile counterpart = other.classes.get(name);
            if (counterpart == null || counterpart.checksum() != file.checksum()) {
                names.add(name.replaceFirst("\\$.*", ""));
            }
        });
        return names;
    }

    /** Returns a top-level class and the classes in it, by their internal names. */
    Map<String, ClassNode> read(String topLevel) throws IOException {
        Map<String, ClassNode> nest = new TreeMap<>();
        for (ClassFile file :
                classes.subMap(topLevel, topLevel + "$" + Character.MAX_VALUE).values()) {
            try (InputStream in = file.content().open()) {
                ClassNode type = new ClassNode();
                new ClassReader(in).accept(type, ClassReader.SKIP_FRAMES);
                nest.put(type.name, type);
            }
        }
        return nest;
    }

    @Override
    public void close() throws IOException {
        for (ZipFile jar : jars) {
            jar.close();
        }
    }
}
