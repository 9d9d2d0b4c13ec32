package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class PinnedBuildsIT {
    @TempDir
    Path directory;

    @Test
    void aCopyOfALauncherIsAnotherBuild() throws IOException {
        String tested = launcher("new");

        assertThat(pin(tested, launcher("old")).identical()).isFalse();
        assertThat(pin(tested, directory + "/old/../new/run").identical()).isTrue();
    }

    private static PinnedBuilds pin(String tested, String reference) {
        return PinnedBuilds.of(
                Plugins.installed(),
                TestSpec.parse("--system etcd").with(TestKey.BINARY, tested).with(TestKey.AGAINST, reference));
    }

    private String launcher(String build) throws IOException {
        Path script = Files.writeString(
                Files.createDirectory(directory.resolve(build)).resolve("run"),
                "#!/bin/sh\necho etcd Version: 3.5.1\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script.toString();
    }
}
