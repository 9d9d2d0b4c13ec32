package io.schism.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Keeps small what this module adds to the class path of a user's tests. */
class FootprintTest {
    private static final Path CLASS_PATH = Path.of("target", "runtime-class-path.txt");
    private static final long MAX_BYTES = 15_000_000;

    /** Libraries that a user's system is likely to have in another version. */
    private static final String BANNED = "(ratis|grpc|netty|jetcd|protobuf|docker-java|testcontainers|bcprov|slf4j).*";

    private static List<Path> dependencies;

    @BeforeAll
    static void readClassPath() throws IOException {
        assertThat(CLASS_PATH).as("Maven writes this file before the tests").exists();
        dependencies = Stream.of(Files.readString(CLASS_PATH).strip().split(File.pathSeparator))
                .map(Path::of)
                .toList();
    }

    @Test
    void bringsNoSystemOrContainerLibrary() {
        assertThat(dependencies)
                .extracting(path -> path.getFileName().toString())
                .anyMatch(name -> name.startsWith("jackson-core"))
                .noneMatch(name -> name.matches(BANNED));
    }

    @Test
    void staysUnderFifteenMegabytes() throws IOException {
        long bytes = jarSize(Path.of("target", "classes"));
        for (Path dependency : dependencies) {
            bytes += jarSize(dependency);
        }

        assertThat(bytes).as("size of %s", dependencies).isLessThan(MAX_BYTES);
    }

    /** Returns the size of a jar, or of the jar that a module's class directory will become. */
    private static long jarSize(Path entry) throws IOException {
        if (Files.isRegularFile(entry)) {
            return Files.size(entry);
        }
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(jar);
                Stream<Path> files = Files.walk(entry)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                zip.putNextEntry(new ZipEntry(entry.relativize(file).toString()));
                Files.copy(file, zip);
            }
        }
        return jar.size();
    }
}
