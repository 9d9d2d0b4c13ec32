package io.schism.core.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BugPlansTest {
    @Test
    void findsThePlanOfAPluginOnlyWhileItIsLoaded(@TempDir Path classes) throws IOException {
        Path plans = Files.createDirectories(classes.resolve("META-INF/schism/plans"));
        Files.writeString(plans.resolve("mine.jsonl"), "first\nsecond\n");

        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            assertThat(BugPlans.lines(Plugins.load(loader, List.of()), "builtin:mine"))
                    .contains(List.of("first", "second"));
        }
        assertThatThrownBy(() -> BugPlans.lines(Plugins.installed(), "builtin:mine"))
                .hasMessageContaining("builtin:mine does not exist");
    }
}
