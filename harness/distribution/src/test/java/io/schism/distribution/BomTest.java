package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the BOM with the root POM, from which it inherits nothing. */
class BomTest {
    private static final Path ROOT = Path.of("../../pom.xml");
    private static final Path BOM = Path.of("../bom/pom.xml");

    @Test
    void hasTheVersionOfTheModules() throws IOException {
        String version = "(?m)^  <version>(.*)</version>";

        assertThat(find(version, BOM)).hasSize(1).isEqualTo(find(version, ROOT));
    }

    @Test
    void listsEveryModuleThatTheRootManages() throws IOException {
        String module = "<artifactId>(schism-.*)</artifactId>";

        assertThat(find(module, ROOT)).isNotEmpty().isSubsetOf(find(module, BOM));
    }

    private static List<String> find(String regex, Path pom) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(pom))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
