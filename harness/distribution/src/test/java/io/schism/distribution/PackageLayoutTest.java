package io.schism.distribution;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Enforces the rules of docs/architecture.md for packages and the public API. */
class PackageLayoutTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern SOURCE = Pattern.compile("(.+)/src/(main|test)/java/(.+)/(\\w+)\\.java$");
    private static final Pattern ARTIFACT = Pattern.compile("(?m)^  <artifactId>schism-(.+)</artifactId>");
    private static final Pattern PUBLIC = Pattern.compile("(?m)^public ");
    private static final Pattern EXTENSIBLE = Pattern.compile("(?m)^public (interface|(abstract )?class) ");

    /** The packages of the module {@code application}, whose names belong to the API. */
    private static final Pattern APPLICATION =
            Pattern.compile("io\\.schism\\.api\\.(application|spi\\.application|workload)");

    private static final List<Source> SOURCES = new ArrayList<>();

    private record Source(String module, boolean main, String packageName, String name, String text) {
        boolean shared() {
            return main && packageName.matches(".*\\.spi(\\..+)?");
        }

        boolean exported() {
            return main
                    && !packageName.contains(".internal")
                    && !shared()
                    && PUBLIC.matcher(text).find();
        }

        boolean isInItsModule() {
            return APPLICATION.matcher(packageName).matches()
                    ? module.equals("application")
                    : (packageName + ".").startsWith("io.schism." + module.replace("-", "") + ".");
        }

        @Override
        public String toString() {
            return module + ": " + packageName + "." + name;
        }
    }

    @BeforeAll
    static void readSources() throws IOException {
        for (String directory : List.of("base", "checkers", "nemesis", "workloads", "results", "harness")) {
            for (Path file : ModuleBoundariesTest.files(ROOT.resolve(directory))) {
                Matcher path = SOURCE.matcher(file.toString());
                if (path.find()) {
                    SOURCES.add(new Source(
                            moduleIn(Path.of(path.group(1))),
                            path.group(2).equals("main"),
                            path.group(3).replace('/', '.'),
                            path.group(4),
                            Files.readString(file)));
                }
            }
        }
        assertThat(SOURCES).isNotEmpty();
    }

    /** Returns the artifact ID of a module, without its prefix. */
    private static String moduleIn(Path directory) throws IOException {
        Matcher artifact = ARTIFACT.matcher(Files.readString(directory.resolve("pom.xml")));
        assertThat(artifact.find()).as(directory.toString()).isTrue();
        return artifact.group(1);
    }

    /** The tests in {@code it} need whole clusters, and some of them need package-private members too. */
    @Test
    void packagesAreNamedAfterTheirModule() {
        assertThat(SOURCES.stream()
                        .filter(source -> !source.module().equals("it"))
                        .filter(source -> !source.isInItsModule()))
                .isEmpty();
    }

    @Test
    void typesThatUsersExtendAreInNoPlugin() {
        assertThat(SOURCES.stream()
                        .filter(source -> source.exported()
                                && EXTENSIBLE.matcher(source.text()).find())
                        // This base class would make the API depend on Testcontainers.
                        .filter(source -> !source.name().equals("ContainerCluster"))
                        // These would make it depend on SOFAJRaft.
                        .filter(source -> !source.packageName().equals("io.schism.sofajraft.binding"))
                        .map(Source::module)
                        .distinct())
                .isSubsetOf(
                        "api",
                        "application",
                        "base",
                        "checkers",
                        "nemesis",
                        "workloads",
                        "results",
                        "state-machine",
                        "simulation",
                        "lock-step");
    }

    @Test
    void pluginsExportNothing() {
        assertThat(SOURCES.stream().filter(Source::exported).map(Source::module).distinct())
                .isSubsetOf(
                        "api",
                        "application",
                        "base",
                        "checkers",
                        "nemesis",
                        "workloads",
                        "results",
                        "state-machine",
                        "simulation",
                        "core",
                        "cli",
                        "junit",
                        "roles",
                        "lock-step",
                        "explore",
                        "ratis",
                        "sofajraft",
                        "docker");
    }

    @Test
    void noPackageIsSplitIntoSpiAndInternal() {
        List<String> packages = SOURCES.stream()
                .filter(Source::main)
                .map(Source::packageName)
                .distinct()
                .toList();

        assertThat(packages)
                .filteredOn(name -> name.contains(".spi"))
                .isNotEmpty()
                .noneMatch(name -> packages.contains(name.replace(".spi", ".internal")));
    }

    @Test
    void classNamesAreDistinct() {
        assertThat(SOURCES.stream().filter(Source::main).collect(groupingBy(Source::name)).values().stream()
                        .filter(namesakes -> namesakes.size() > 1))
                .isEmpty();
    }

    @Test
    void examplesUseNothingInternal() throws IOException {
        List<Path> sources = ModuleBoundariesTest.files(ROOT.resolve("examples")).stream()
                .filter(file -> file.toString().endsWith(".java"))
                .toList();

        assertThat(sources).isNotEmpty();
        for (Path source : sources) {
            assertThat(Files.readAllLines(source))
                    .as(source.toString())
                    .filteredOn(line -> line.matches(".*io\\.schism\\.\\w+\\.(internal|spi)\\b.*"))
                    .isEmpty();
        }
    }
}
