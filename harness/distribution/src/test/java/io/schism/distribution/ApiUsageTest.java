package io.schism.distribution;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toCollection;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that users need every top-level type of the API. A type is needed if an example imports it, a guide names it
 * in code, or a needed type has it in a signature or a {@code @throws} tag.
 */
@Tag("ci")
class ApiUsageTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?io\\.schism\\.[a-z.]+(\\w+)");
    private static final Pattern CODE = Pattern.compile("(?s)(```java.*?```)|```.*?```|(`[^`\\n]+`)");
    private static final Pattern TYPE = Pattern.compile("\\b([A-Z]\\w+)");
    private static final Pattern THROWS = Pattern.compile("@throws (?:[a-z]+\\.)*(\\w+)");

    /**
     * The types that only Schism uses, but that cannot leave their package: they share package-private code with the
     * API, or they and the API depend on each other. Do not add to them.
     */
    private static final Set<String> TIED_TO_THE_API = Set.of(
            "ApplicationCodec",
            "ApplicationRequest",
            "BoundedGzipStream",
            "FaultLabel",
            "Generators",
            "GuaranteeTally",
            "HistoryStream",
            "LeaderPauses",
            "LockStepProvider",
            "OperationJson",
            "PendingInvocations",
            "RecordedLines",
            "ReferenceReplica",
            "Simulation",
            "SimulationEvent",
            "StallForecast",
            "StallTimeline",
            "StoreChecker",
            "StoreText",
            "TestHelp",
            "WireFormat");

    @Test
    void guidesOrExamplesNeedEveryApiType() throws IOException {
        // Simple names are unique; see PackageLayoutTest.
        Map<String, List<JavaClass>> api =
                EncapsulationTest.api().stream().collect(groupingBy(ApiUsageTest::topLevelName));
        Map<String, Path> sources = mainSources();

        Set<String> unneeded = new TreeSet<>(api.keySet());
        Deque<String> needed = new ArrayDeque<>(usedByGuidesAndExamples());
        while (!needed.isEmpty()) {
            String name = needed.remove();
            if (unneeded.remove(name)) {
                requireNonNull(api.get(name)).stream()
                        .flatMap(EncapsulationTest::exposedBy)
                        .filter(type -> type.getPackageName().startsWith("io.schism."))
                        .forEach(type -> needed.add(topLevelName(type)));
                Path source = requireNonNull(sources.get(name + ".java"));
                matches(THROWS, Files.readString(source)).forEach(needed::add);
            }
        }

        assertThat(unneeded)
                .as("API types that no guide or example needs; move a new one to spi or internal")
                .containsExactlyInAnyOrderElementsOf(TIED_TO_THE_API);
    }

    private static Set<String> usedByGuidesAndExamples() throws IOException {
        Set<String> names = new HashSet<>();
        for (Path example : files(".java", "examples")) {
            matches(IMPORT, Files.readString(example)).forEach(names::add);
        }
        List<Path> guides = files(".md", "examples", "docs/how-to", "docs/reference");
        Stream.of("README.md", "checkers/README.md", "docs/getting-started.md")
                .forEach(page -> guides.add(ROOT.resolve(page)));
        for (Path guide : guides) {
            matches(CODE, Files.readString(guide))
                    .flatMap(code -> matches(TYPE, code))
                    .forEach(names::add);
        }
        return names;
    }

    private static Map<String, Path> mainSources() throws IOException {
        Map<String, Path> byFileName = new HashMap<>();
        for (Path file : files(".java", "checkers", "nemesis", "workloads", "results", "harness")) {
            if (file.toString().contains("/src/main/java/")) {
                byFileName.put(file.getFileName().toString(), file);
            }
        }
        return byFileName;
    }

    private static List<Path> files(String suffix, String... directories) throws IOException {
        List<Path> files = new ArrayList<>();
        for (String directory : directories) {
            files.addAll(ModuleBoundariesTest.files(ROOT.resolve(directory)));
        }
        return files.stream().filter(file -> file.toString().endsWith(suffix)).collect(toCollection(ArrayList::new));
    }

    /** Returns every group that the pattern captures in the text. */
    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .flatMap(match -> IntStream.rangeClosed(1, match.groupCount()).mapToObj(match::group))
                .filter(Objects::nonNull);
    }

    private static String topLevelName(JavaClass type) {
        return type.getEnclosingClass().map(ApiUsageTest::topLevelName).orElse(type.getSimpleName());
    }
}
