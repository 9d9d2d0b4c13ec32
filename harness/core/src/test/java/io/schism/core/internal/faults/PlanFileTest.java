package io.schism.core.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestFile;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanFileTest {
    @Test
    void findsThePlanOfAPluginOnlyWhileItIsLoaded(@TempDir Path classes) throws IOException {
        Path plans = Files.createDirectories(classes.resolve("META-INF/schism/plans"));
        Files.writeString(plans.resolve("mine.yaml"), "{nodes: 3, plan: [{fault: kill@one, hold: 2s}]}");

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            assertThat(PlanFile.asTest(Plugins.load(loader, List.of()), Path.of("builtin:mine")))
                    .isEqualTo(TestFile.parse("{nodes: 3, time-limit: 5s, plan: [{fault: kill@one, hold: 2s}]}"));
        }
        assertThatThrownBy(() -> PlanFile.asTest(Plugins.installed(), Path.of("builtin:mine")))
                .hasMessageContaining("builtin:mine does not exist");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "at": "-1s"       | at (-1s) must not be negative
            "at": 2           | at (2) is not a duration
            "optional": "yes" | optional (yes) must be true or false
            "id": 0           | id (0) of a planned fault must be 1 or more
            "untill": {}      | untill is not a known key; did you mean until?
            """)
    void rejectsAnInvalidLineOfAFaultLog(String member, String message, @TempDir Path directory) throws IOException {
        Path log = Files.writeString(directory.resolve("faults.jsonl"), """
                {"event": "begun", "id": 1, "time": 5}
                {"event": "planned", "fault": "kill", "variant": "one", "hold": "1s", %s}
                """.formatted(member));

        assertThatThrownBy(() -> PlanFile.asTest(Plugins.installed(), log)).hasMessageContaining("line 2: " + message);
    }
}
