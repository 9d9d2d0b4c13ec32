package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shaded.schism.io.grpc.Status;
import shaded.schism.tools.jackson.databind.JsonNode;

/** Checks that Schism adds no library, and no file of a library, to the class path of a user's project. */
class FootprintTest {
    private static final Path ROOT = Path.of("../..");

    /** The modules that only the command line uses, and those that have class loaders of their own. */
    private static final Pattern NOT_FOR_PROJECTS = Pattern.compile(
            "harness/(bom|cli|distribution|it|libraries/maven|systems/jetcd.*|tools/(?!simulation).*)/pom.xml");

    private static final Pattern NOT_INHERITED =
            Pattern.compile(">io\\.schism<|<scope>(test|provided|import)<|<optional>true<");

    @Test
    void projectsInheritOnlySchismsOwnModules() throws IOException {
        for (String directory : List.of("shaded", "base", "checkers", "nemesis", "workloads", "results", "harness")) {
            for (Path file : ModuleBoundariesTest.files(ROOT.resolve(directory))) {
                String name = ROOT.relativize(file).toString();
                if (file.endsWith("pom.xml") && !NOT_FOR_PROJECTS.matcher(name).matches()) {
                    assertThat(ModuleBoundariesTest.dependencies(file)).as(name).allMatch(NOT_INHERITED.asPredicate());
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {JsonNode.class, Status.class})
    void shadedJarsHoldOnlyRelocatedFilesAndLicenses(Class<?> relocated) throws Exception {
        Path jar = Path.of(
                relocated.getProtectionDomain().getCodeSource().getLocation().toURI());
        List<String> files;
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            files = zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }

        assertThat(files)
                .filteredOn(file -> !file.matches("shaded/schism/.*|META-INF/services/shaded\\.schism\\..*"))
                .allMatch(file -> file.startsWith("META-INF/licenses/"))
                .contains("META-INF/licenses/README.txt")
                .anyMatch(file -> file.endsWith("-jar/META-INF/LICENSE"));
    }
}
