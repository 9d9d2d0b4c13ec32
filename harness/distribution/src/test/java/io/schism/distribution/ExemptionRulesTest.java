package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the documentation lists exactly the exemption rules that the code declares. */
class ExemptionRulesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern RULE =
            Pattern.compile("new ExemptionRule\\((?:\\s*\"([a-z-]+)\",\\s*\"([^\"]+)\"\\))?");

    @Test
    void documentsEveryRule() throws IOException {
        List<String> declared = new ArrayList<>();
        for (Path source : mainSources()) {
            Matcher rule = RULE.matcher(Files.readString(source));
            while (rule.find()) {
                assertThat(rule.group(1))
                        .as("%s must declare its rules with two string literals", source)
                        .isNotNull();
                declared.add("| `" + rule.group(1) + "` | " + rule.group(2) + " |");
            }
        }

        List<String> documented = Files.readAllLines(ROOT.resolve("docs/tolerances.md")).stream()
                .dropWhile(line -> !line.equals("## Named exemptions"))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| `"))
                .map(row -> row.replace("` † |", "` |").replaceFirst("[^|]+\\|$", ""))
                .toList();

        assertThat(documented).isNotEmpty().hasSameElementsAs(declared);
    }

    private static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("checkers", "workloads", "results", "harness")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(module))) {
                files.filter(file -> file.toString().matches(".*/src/main/java/.*\\.java"))
                        // The readers of stored files declare no rule.
                        .filter(file -> !file.toString().contains("/results/spi/store/"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}
