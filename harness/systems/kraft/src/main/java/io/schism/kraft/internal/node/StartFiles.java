package io.schism.kraft.internal.node;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Sha256;
import io.schism.kraft.internal.release.KafkaRelease;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * What a controller needs beside Kafka's jars: a jar with {@link ControllerMain}, and a class-data archive, which
 * shortens every start. Those of a downloaded release stay in its directory, and those of a user's build last until
 * this JVM exits. Thread-safe, and concurrent processes may create the same files.
 */
final class StartFiles {
    private static final Map<KafkaRelease, StartFiles> BY_RELEASE = new ConcurrentHashMap<>();
    private static final String MAIN = ControllerMain.class.getName().replace('.', '/') + ".class";

    /** The configuration that reload4j looks for. Without one, Kafka 3.9 would log nothing. */
    private static final String LOG4J = """
            log4j.rootLogger=INFO, out
            log4j.appender.out=org.apache.log4j.ConsoleAppender
            log4j.appender.out.layout=org.apache.log4j.PatternLayout
            log4j.appender.out.layout.ConversionPattern=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %p %c{1} - %m%n
            """;

    private final KafkaRelease release;
    private final Path mainJar;
    private final Path archive;
    private boolean tried;

    private StartFiles(KafkaRelease release) {
        this.release = release;
        try (InputStream in = ControllerMain.class.getResourceAsStream("/" + MAIN)) {
            byte[] main = Objects.requireNonNull(in, MAIN).readAllBytes();
            if (release.isDownloaded() && Files.isWritable(release.directory())) {
                // An archive fits only the JVM and the jars that it was made with.
                String owner = Sha256.ofBytes(main) + LOG4J + System.getProperty("java.home") + Runtime.version();
                Path directory = release.directory().resolve("start-" + Sha256.ofText(owner, 12));
                mainJar = Files.createDirectories(directory).resolve("main.jar");
                archive = directory.resolve("classes.jsa");
            } else {
                mainJar = ScratchFiles.fileUntilExit("kraft", ".jar");
                archive = ScratchFiles.fileUntilExit("kraft", ".jsa");
            }
            createUnlessPresent(mainJar, staged -> writeJar(staged, main));
        } catch (IOException e) {
            throw new EnvironmentException(
                    "cannot write the launcher of Kafka " + release.version() + " (" + e + ")", e);
        }
    }

    static StartFiles of(KafkaRelease release) {
        return BY_RELEASE.computeIfAbsent(release, StartFiles::new);
    }

    Path mainJar() {
        return mainJar;
    }

    /** Returns the options that make a JVM use the archive, which a {@link ArchivingRun} creates if it is missing. */
    synchronized List<String> classDataOptions() {
        if (!tried) {
            tried = true;
            try {
                createUnlessPresent(archive, staged -> ArchivingRun.archiveClasses(release, staged));
            } catch (IOException e) {
                // The nodes start without an archive. If they cannot start at all, the run shows why.
            }
        }
        return isPresent(archive) ? List.of("-XX:SharedArchiveFile=" + archive) : List.of();
    }

    private interface Writer {
        void write(Path file) throws IOException;
    }

    private static void createUnlessPresent(Path file, Writer writer) throws IOException {
        if (isPresent(file)) {
            return;
        }
        Path staging = ScratchFiles.directory(Objects.requireNonNull(file.getParent()), "kraft");
        try {
            Path staged = staging.resolve("file");
            writer.write(staged);
            Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            ScratchFiles.remove(staging);
        }
    }

    private static boolean isPresent(Path file) {
        return file.toFile().length() > 0;
    }

    private static void writeJar(Path file, byte[] main) throws IOException {
        try (var jar = new ZipOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new ZipEntry(MAIN));
            jar.write(main);
            jar.putNextEntry(new ZipEntry("log4j.properties"));
            jar.write(LOG4J.getBytes(StandardCharsets.UTF_8));
        }
        // The JVM rejects an archive if a jar's time differs, as it would after another process has replaced it.
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000_000_000_000L));
    }
}
