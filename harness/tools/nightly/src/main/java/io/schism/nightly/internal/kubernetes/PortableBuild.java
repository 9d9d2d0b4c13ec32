package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.BuildFiles;
import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.text.Formats;
import io.schism.nightly.internal.kubernetes.PodProtocol.Kind;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A build on its way to the pods, where its directory is named after its digest. It is read once, so that every pod
 * tests the same files even if the user rebuilds them during the campaign. Immutable.
 */
final class PortableBuild {
    private static final int DIGEST_DIGITS = 16;

    private final String program;
    private final Optional<String> release;
    private final SortedMap<String, byte[]> files = new TreeMap<>();
    private final String digest;
    private final String programInPod;

    /** Reads the build that a value of {@code --binary} or {@code --against} selects. */
    PortableBuild(String program, BuildFiles build) {
        this.program = program;
        this.release = build.release();
        Path path = build.path().toAbsolutePath();
        boolean isDirectory = Files.isDirectory(path);
        Path root = isDirectory ? path : Objects.requireNonNull(path.getParent());
        try {
            for (Path file : build.files()) {
                files.putAll(read(root, file.toAbsolutePath()));
            }
        } catch (IOException | UncheckedIOException e) {
            throw new EnvironmentException("cannot read the build " + program + " (" + e + "); check its files", e);
        }
        this.digest = digestOf(files);
        // A slash is part of what names a target, and so its failures. They get the same ids as in a local campaign.
        this.programInPod = isDirectory
                ? (program.contains("/") ? "./" : "") + directory(digest)
                : directory(digest) + "/" + path.getFileName();
    }

    /** Returns the value that selects it in a pod; empty for a release, which its version selects there too. */
    Optional<String> programInPod() {
        return release.isPresent() ? Optional.empty() : Optional.of(programInPod);
    }

    String describe() {
        long bytes = files.values().stream().mapToLong(file -> file.length).sum();
        return program + " (" + Formats.bytes(bytes) + ", digest " + digest + ")";
    }

    /** Sends the files, unless they are those of a release that the image has. */
    void send(PodProtocol wire) throws IOException {
        if (release.isPresent()) {
            wire.send(
                    Kind.CACHED,
                    files.keySet().stream()
                            .map(name -> release.get() + "/" + name)
                            .toArray());
            if (Boolean.parseBoolean(wire.receive().text(0))) {
                return;
            }
        }
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            wire.sendFile(directory(digest) + "/" + file.getKey(), file.getValue());
        }
        wire.send(Kind.INSTALL, digest, release.orElse(""));
    }

    /**
     * Verifies a build that a pod has received, and makes it executable.
     *
     * @param root the pod's working directory
     * @param cached the directory of a release in the pod's cache, whose existing files are kept
     * @throws IOException if the files have another digest
     */
    static void install(Path root, String digest, Optional<Path> cached) throws IOException {
        Path directory = root.resolve(directory(digest));
        SortedMap<String, byte[]> received = read(directory, directory);
        if (!digestOf(received).equals(digest)) {
            throw new IOException("the build with digest " + digest + " has arrived damaged");
        }
        for (String name : received.keySet()) {
            Path file = directory.resolve(name);
            if (!file.toFile().setExecutable(true, false)) {
                throw new IOException("cannot make " + file + " executable");
            }
            Path installed = cached.orElse(directory).resolve(name);
            if (!Files.exists(installed)) {
                Files.createDirectories(Objects.requireNonNull(installed.getParent()));
                Files.copy(file, installed);
            }
        }
    }

    private static String directory(String digest) {
        return "build-" + digest;
    }

    /** Returns the contents of a file, or of all below a directory, by their paths relative to {@code root}. */
    private static SortedMap<String, byte[]> read(Path root, Path start) throws IOException {
        SortedMap<String, byte[]> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(start, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                contents.put(
                        root.relativize(file).toString().replace(File.separatorChar, '/'), Files.readAllBytes(file));
            }
        }
        return contents;
    }

    private static String digestOf(SortedMap<String, byte[]> contents) {
        StringBuilder listing = new StringBuilder();
        contents.forEach((name, content) -> listing.append(Sha256.ofBytes(content) + "  " + name + "\n"));
        return Sha256.ofText(listing.toString(), DIGEST_DIGITS);
    }
}
