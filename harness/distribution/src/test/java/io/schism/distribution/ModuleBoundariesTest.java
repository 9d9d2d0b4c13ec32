package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Enforces the rules of docs/architecture.md that are made of strings and POMs, which ArchUnit cannot see. */
class ModuleBoundariesTest {
    private static final Path HARNESS = Path.of("..");
    private static final Pattern DEPENDENCY = Pattern.compile("(?s)<dependency>.*?</dependency>");

    @ParameterizedTest
    @ValueSource(strings = {"api", "application", "core", "cli", "tools/nightly"})
    void doesNotCompareEnvironmentNames(String module) throws IOException {
        assertThat(linesMatching(HARNESS.resolve(module).resolve("src/main"), "\"(docker|ssh)\"|equals\\(\"local\""))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"api", "application", "core", "cli"})
    void doesNotDependOnAnEnvironmentOrSystem(String module) throws IOException {
        assertThat(dependencies(HARNESS.resolve(module).resolve("pom.xml")))
                .isNotEmpty()
                .filteredOn(dependency -> !dependency.contains("<scope>test"))
                .noneMatch(Pattern.compile("schism-(linux|local|docker|ssh|external|ratis|etcd|maelstrom)")
                        .asPredicate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd", "maelstrom", "docker"})
    void onlyTheDistributionAndTheStartersDependOn(String plugin) throws IOException {
        List<String> dependents = new ArrayList<>();
        for (Path file : files(HARNESS)) {
            if (file.endsWith("pom.xml")
                    && !file.startsWith(HARNESS.resolve("starters"))
                    && dependencies(file).stream()
                            .anyMatch(dependency -> dependency.contains(">schism-" + plugin + "<")
                                    && !dependency.contains("<scope>test"))) {
                dependents.add(String.valueOf(file.getParent().getFileName()));
            }
        }

        // The directory of a lock-step driver has the name of its system.
        assertThat(dependents)
                .contains("distribution")
                .isSubsetOf("distribution", "bom", "it", plugin + "-cli", plugin);
    }

    /** The tests in {@code it} and the architecture rules cover the whole product. */
    @Test
    void nothingOutsideLockStepUsesIt() throws IOException {
        Predicate<String> usesLockStep = Pattern.compile(
                        "io\\.schism\\.(lockstep|explore|\\w+driver)\\b|<artifactId>schism-(lock-step|explore|\\w+-driver)<")
                .asPredicate();
        List<String> users = new ArrayList<>();
        for (Path file : files(HARNESS)) {
            String name = HARNESS.relativize(file).toString();
            if ((name.endsWith(".java") || file.endsWith("pom.xml"))
                    && !name.matches("(lock-step|starters|it|distribution/src/test)/.*")
                    && usesLockStep.test(Files.readString(file))) {
                users.add(name);
            }
        }

        assertThat(users).containsExactlyInAnyOrder("bom/pom.xml", "distribution/pom.xml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"systems", "environments", "libraries"})
    void dependOnNeitherTheCoreNorTheCommandLine(String group) throws IOException {
        List<Path> poms = files(HARNESS.resolve(group)).stream()
                .filter(file -> file.endsWith("pom.xml"))
                .toList();

        assertThat(poms).isNotEmpty();
        for (Path pom : poms) {
            assertThat(dependencies(pom))
                    .as(pom.toString())
                    .noneMatch(Pattern.compile("schism-(core|cli)<").asPredicate());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"base", "checkers", "nemesis", "workloads", "results"})
    void dependsOnNothingUnderTheHarness(String module) throws IOException {
        assertThat(dependencies(HARNESS.resolve("..").resolve(module).resolve("pom.xml")))
                .isNotEmpty()
                .filteredOn(dependency -> dependency.contains(">io.schism<"))
                .allMatch(Pattern.compile(">schism-(shaded|base|checkers|nemesis)<")
                        .asPredicate());
    }

    static List<String> dependencies(Path pom) throws IOException {
        return DEPENDENCY
                .matcher(Files.readString(pom))
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static List<String> linesMatching(Path directory, String regex) throws IOException {
        Predicate<String> matches = Pattern.compile(regex).asPredicate();
        List<Path> files = files(directory);
        assertThat(files).isNotEmpty();
        List<String> lines = new ArrayList<>();
        for (Path file : files) {
            Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .map(line -> directory.relativize(file) + ": " + line.strip())
                    .filter(matches)
                    .forEach(lines::add);
        }
        return lines;
    }

    /** Returns the files below a directory, except build output. */
    static List<Path> files(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (!Files.isDirectory(entry)) {
                    files.add(entry);
                } else if (!entry.endsWith("target")) {
                    files.addAll(files(entry));
                }
            }
        }
        return files;
    }
}
