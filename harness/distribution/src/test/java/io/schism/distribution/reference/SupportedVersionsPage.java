package io.schism.distribution.reference;

import io.schism.api.spi.library.LibraryUse;
import io.schism.api.spi.library.UserLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Generates {@code supported-versions.md} from the declarations of the libraries that users provide. */
final class SupportedVersionsPage {
    private static final Path HARNESS = Path.of("..");
    private static final Path DECLARATIONS = Path.of("src/main/resources", UserLibrary.DIRECTORY);

    private SupportedVersionsPage() {}

    static String text() {
        StringBuilder page = new StringBuilder("""
                # Supported versions

                Your project provides these libraries, in the version that you choose. You need only those that your tests use.

                | Library | Artifact | For | Oldest supported | Newest tested |
                | --- | --- | --- | --- | --- |
                """);
        for (UserLibrary library : libraries()) {
            for (Map.Entry<LibraryUse, String> oldest : library.oldest().entrySet()) {
                page.append("| %s | `%s` | %s | %s | %s |\n"
                        .formatted(
                                library.name(),
                                library.coordinates(),
                                oldest.getKey().label(),
                                oldest.getValue(),
                                library.tested()));
            }
        }
        return page.append("""

                If a library is missing or too old, Schism stops with one line that names the oldest version that works. It accepts a newer
                version, and a build whose version it cannot read.

                `verify()` needs no test framework, so you can also call it from JUnit 4, TestNG or a `main` method.
                """).toString();
    }

    /** Reads the source tree, because some modules are not part of the distribution. */
    private static List<UserLibrary> libraries() {
        List<UserLibrary> libraries = new ArrayList<>();
        try {
            collect(HARNESS, libraries);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        libraries.sort(Comparator.comparing(UserLibrary::name));
        return libraries;
    }

    private static void collect(Path directory, List<UserLibrary> libraries) throws IOException {
        for (Path declaration : entriesOf(directory.resolve(DECLARATIONS))) {
            libraries.add(UserLibrary.read(declaration.toUri().toURL()));
        }
        for (Path entry : entriesOf(directory)) {
            if (!entry.endsWith("src") && !entry.endsWith("target")) {
                collect(entry, libraries);
            }
        }
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
