package io.schism.distribution;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that users need every top-level type of the API. A type is needed if an example imports it, a guide names it
 * in code, or a needed type has it in a signature or a {@code @throws} tag.
 */
@Tag("ci")
class ApiUsageTest {
    private static final Pattern THROWS = Pattern.compile("@throws (?:[a-z]+\\.)*(\\w+)");

    /**
     * The types that only Schism uses, but that cannot leave their package: they share package-private code with the
     * API, or they and the API depend on each other. Do not add to them.
     */
    private static final Set<String> TIED_TO_THE_API = Set.of(
            "ApplicationCodec",
            "ApplicationRequest",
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
        Deque<String> needed = new ArrayDeque<>(UserDocs.read().types());
        while (!needed.isEmpty()) {
            String name = needed.remove();
            if (unneeded.remove(name)) {
                requireNonNull(api.get(name)).stream()
                        .flatMap(EncapsulationTest::exposedBy)
                        .filter(type -> type.getPackageName().startsWith("io.schism."))
                        .forEach(type -> needed.add(topLevelName(type)));
                Path source = requireNonNull(sources.get(name + ".java"));
                UserDocs.matches(THROWS, Files.readString(source)).forEach(needed::add);
            }
        }

        assertThat(unneeded)
                .as("API types that no guide or example needs; move a new one to spi or internal")
                .containsExactlyInAnyOrderElementsOf(TIED_TO_THE_API);
    }

    private static Map<String, Path> mainSources() throws IOException {
        Map<String, Path> byFileName = new HashMap<>();
        for (Path file : UserDocs.files(".java", "base", "checkers", "nemesis", "workloads", "results", "harness")) {
            if (file.toString().contains("/src/main/java/")) {
                byFileName.put(file.getFileName().toString(), file);
            }
        }
        return byFileName;
    }

    private static String topLevelName(JavaClass type) {
        return type.getEnclosingClass().map(ApiUsageTest::topLevelName).orElse(type.getSimpleName());
    }
}
