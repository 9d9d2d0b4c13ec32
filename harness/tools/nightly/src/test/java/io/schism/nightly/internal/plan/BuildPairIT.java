package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
class BuildPairIT {
    private static final String FLAGS = "--max-wals=3 --enable-v2=true --experimental-max-learners=2";

    @TempDir
    Path directory;

    @Test
    void asksTheNewerProgramWhichFlagsItRejectsAndGoesOnWithoutThem() throws IOException {
        BuildPair pair = pair(etcd("3.7.0", "--enable-v2*|--experimental-*"), etcd("3.6.11", "--none"))
                .orElseThrow();

        assertThat(Objects.requireNonNull(pair.builds().upgrade()).describeFlags())
                .containsExactly(
                        "3.7.0 rejects --enable-v2; the runs go without it",
                        "3.7.0 rejects --experimental-max-learners; the runs give it --max-learners instead");
        assertThat(pair.test().get(TestKey.SET)).containsEntry("omit-flags", "enable-v2");
        assertThat(obstacles(pair, false)).singleElement().asString().contains("rejects --enable-v2;");
    }

    @Test
    void startsOnTheOlderProgramEvenIfThatIsTheTestedOne() throws IOException {
        String older = etcd("3.4.0", "--none");
        PinnedBuilds builds = pair(older, etcd("3.5.0", "--none")).orElseThrow().builds();

        Upgrade upgrade = Objects.requireNonNull(builds.upgrade());
        assertThat(upgrade.start()).isEqualTo(older);
        assertThat(upgrade.noRollback()).contains("cannot be downgraded");
        assertThat(upgrade.describeFlags()).containsExactly("3.5.0 accepts your 3 flags");
        assertThat(upgrade.obstacles(true)).isEmpty();
    }

    @Test
    void takesAFileThatOnlyTheOlderProgramAcceptsAndAsksAboutTheFlagsThatNoRunGets() throws IOException {
        Path unit = Files.writeString(
                directory.resolve("etcd.service"),
                "[Service]\nExecStart=/usr/bin/etcd --name=a --heartbeat-interval=50 --enable-v2=true --proxy=off\n");
        TestSpec test = TestSpec.parse("--system etcd")
                .with(TestKey.FROM, unit.toString())
                .with(TestKey.BINARY, etcd("3.6.0", "--enable-v2*|--proxy*"))
                .with(TestKey.AGAINST, etcd("3.5.32", "--none"));

        BuildPair pair = BuildPair.of(Plugins.installed(), test, line -> {}).orElseThrow();

        assertThat(obstacles(pair, true)).singleElement().asString().contains("3.6.0 rejects --enable-v2, --proxy");
        assertThat(pair.test().get(TestKey.BINARY)).isEqualTo(test.get(TestKey.BINARY));
        assertThat(pair.test().get(TestKey.AGAINST)).isEqualTo(test.get(TestKey.AGAINST));
        assertThat(pair.test().get(TestKey.SET))
                .containsEntry("heartbeat", "50ms")
                .containsEntry("omit-flags", "enable-v2");
    }

    @Test
    void aPatchedBuildOfTheSameVersionIsNoUpgrade() throws IOException {
        assertThat(pair(etcd("3.7.0", "--some"), etcd("3.7.0", "--none"))).isEmpty();
    }

    @Test
    void namesTheReleaseToInstallFirst() throws IOException {
        BuildPair pair =
                pair(etcd("3.6.18", "--none"), etcd("3.5.16", "--none")).orElseThrow();

        assertThat(pair.builds().rehearses()).isFalse();
        assertThat(obstacles(pair, false))
                .containsExactly(
                        "etcd does not support an upgrade from 3.5.16 to 3.6.18; first install 3.5.32 or a later 3.5");
    }

    private static List<String> obstacles(BuildPair pair, boolean deployed) {
        return Objects.requireNonNull(pair.builds().upgrade()).obstacles(deployed);
    }

    private static Optional<BuildPair> pair(String tested, String reference) {
        return BuildPair.of(
                Plugins.installed(),
                TestSpec.parse("--system etcd")
                        .with(TestKey.BINARY, tested)
                        .with(TestKey.AGAINST, reference)
                        .withSettings(Map.of("flag", FLAGS)),
                line -> {});
    }

    private String etcd(String version, String rejected) throws IOException {
        Path script = Files.writeString(
                Files.createTempDirectory(directory, "etcd").resolve("etcd"),
                "#!/bin/sh\nfor flag; do case $flag in " + rejected + ") exit 2;; esac; done\necho etcd Version: "
                        + version + "\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script.toString();
    }
}
