package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftRule;
import io.schism.checkers.raft.RaftRule.Deviation;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RatisBuildTest {
    @Test
    void excusesTheKnownBugsOfTheBundledRelease() {
        assertThat(RatisBuild.current()).isEqualTo(RatisBuild.BUNDLED);
        assertThat(RatisBugs.deviations(RatisSettings.of(Map.of()), RatisBuild.current()))
                .isNotEmpty()
                .allMatch(Deviation::excused);
    }

    @Test
    void excusesOnlyTheSettingsOfAPatchedBuild(@TempDir Path classes) throws IOException {
        Files.writeString(
                Files.createDirectories(classes.resolve("org/apache/ratis/server"))
                        .resolve("Patched.class"),
                "patch");
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            RatisBuild patched = RatisBuild.of(loader);

            assertThat(RatisBugs.deviations(RatisSettings.of(Map.of("flush", "unsafe")), patched))
                    .filteredOn(Deviation::excused)
                    .extracting(Deviation::name)
                    .containsOnly("ratis-unsafe-flush");
            assertThat(RatisBugs.deviations(RatisSettings.of(Map.of()), patched))
                    .extracting(Deviation::rule)
                    .contains(RaftRule.READ_INDEX_CURRENT)
                    .doesNotContain(RaftRule.READ_INDEX_CONFIRMED);
        }
    }
}
