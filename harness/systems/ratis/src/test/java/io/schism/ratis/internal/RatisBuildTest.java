package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftRule.Deviation;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RatisBuildTest {
    @Test
    void excusesTheKnownBugsOfTheBundledRelease() {
        assertThat(RatisBuild.current()).isEqualTo(RatisBuild.BUNDLED);
        assertThat(deviations(Map.of(), RatisBuild.current())).isNotEmpty().allMatch(Deviation::excused);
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

            assertThat(deviations(Map.of("flush", "unsafe"), patched))
                    .filteredOn(Deviation::excused)
                    .extracting(Deviation::name)
                    .containsOnly("ratis-unsafe-flush");
        }
    }

    private static List<Deviation> deviations(Map<String, String> settings, RatisBuild build) {
        Map<String, String> description =
                new HashMap<>(RatisSettings.of(settings).all());
        description.put("version", "3.3.0");
        return new RatisProvider().raftDeviations(description, build.equals(RatisBuild.BUNDLED));
    }
}
