package io.schism.core.spi.configuration;

import io.schism.base.spi.text.TextFiles;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the files that a configuration refers to, such as a unit's {@code EnvironmentFile}. Not thread-safe. */
final class ReferencedFiles {
    private final Path origin;
    private final Set<Path> opened = new LinkedHashSet<>();

    /** Takes the configuration. */
    ReferencedFiles(Path origin) {
        this.origin = origin;
        opened.add(origin);
    }

    /** Returns the configuration, and the files that have been read. */
    List<Path> all() {
        return List.copyOf(opened);
    }

    /**
     * Returns the text of a file at its relative path, or else beside the configuration. An absolute path counts only
     * if the configuration is installed: that of a copy means another machine.
     */
    Optional<String> read(String reference) {
        try {
            Path path = Path.of(reference);
            Path self = origin.toAbsolutePath().normalize();
            boolean installed = Stream.of("/etc", "/lib", "/usr").anyMatch(self::startsWith);
            return Stream.concat(
                            Stream.of(path).filter(any -> installed || !path.isAbsolute()),
                            Stream.ofNullable(path.getFileName()))
                    .map(self::resolveSibling)
                    .filter(file -> Files.isRegularFile(file) && !file.equals(self))
                    .findFirst()
                    .map(file -> {
                        opened.add(file);
                        return TextFiles.read(file);
                    });
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }
}
