package io.schism.nightly.internal.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.plan.Matrix.Entry;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MatrixTest {
    @TempDir
    Path directory;

    @Test
    void readsMatrixAndDefaultsOmittedLists() throws IOException {
        Matrix matrix = read("""
                targets:
                  - system: etcd
                    binary: "3.5"
                    set: {read: serializable}
                    weight: 2
                faults: [partition, "kill@all"]
                max-p99: 2s
                max-errors: 0.5%
                """);

        assertThat(matrix.targets())
                .containsExactly(new Entry(
                        TestSpec.parse(
                                "--system etcd --env local --binary 3.5 --set read=serializable --max-p99 2s --max-errors 0.5%"),
                        2));
        assertThat(matrix.allows("partition:halves")).isTrue();
        assertThat(matrix.allows("kill@one")).isFalse();
        assertThat(matrix.workloads()).isEmpty();

        assertThat(matrix.maxUnknown()).isEqualTo(5);
    }

    @Test
    void recordsWhyEachFaultThatCampaignsUseIsLeftOut() throws IOException {
        CampaignTarget target = TargetResolver.preview(read("{system: ratis, faults: [kill]}"), line -> {})
                .get(0);

        assertThat(target.causes()).containsEntry("pause@one", Omission.Cause.NOT_REACHED);
        assertThat(target.leftOut()).containsKeys(target.causes().keySet().toArray(String[]::new));
        assertThat(target.causes()).doesNotContainKey("kill@one");
    }

    @Test
    void variesATestAndKeepsRealTimeKeysFromLockStep() throws IOException {
        Matrix matrix =
                read("{system: etcd, rate: 50, set: {read: serializable}, targets: [{}, {nodes: 3, rate: 70}]}");
        List<CampaignTarget> targets = TargetResolver.preview(matrix, line -> {});

        assertThat(targets)
                .map(target -> PlannedRun.of(matrix.plugins(), target, "register", List.of("kill"), 3)
                        .test()
                        .get(TestKey.RATE))
                .containsExactly(50.0, 70.0);
        assertThat(PlannedRun.exploring(targets.get(1), 1).test().keys())
                .contains(TestKey.SET, TestKey.NODES)
                .doesNotContain(TestKey.RATE);
    }

    @Test
    void readsAFileInUtf16() throws IOException {
        Path file = Files.writeString(
                directory.resolve("wide.yaml"), "\uFEFFsystem: etcd\r\nnodes: 7\r\n", StandardCharsets.UTF_16LE);

        assertThat(Plans.matrix(Plugins.installed(), file).targets())
                .isNotEmpty()
                .allSatisfy(
                        target -> assertThat(target.test().get(TestKey.NODES)).isEqualTo(7));
    }

    @Test
    void storesTheKeysFromTheCommandLine() throws IOException {
        Path file =
                Files.writeString(directory.resolve("mine.yaml"), "{nodes: 3, faults: [kill], targets: [{weight: 2}]}");
        Matrix matrix = MatrixFile.read(
                Plugins.installed(),
                Optional.of(file),
                TestSpec.parse("--system etcd --binary 3.10"),
                List.of("keep-settings", "fail-on-new-harm"));

        matrix.file().write(CampaignDirectory.at(directory));

        assertThat(MatrixFile.of(Plugins.installed(), CampaignDirectory.at(directory))
                        .definesSameCampaign(matrix))
                .isTrue();
        assertThat(MatrixFile.of(Plugins.installed(), CampaignDirectory.at(directory))
                        .failsOnNewHarm())
                .isTrue();
        assertThat(matrix.targets().get(0).test().get(TestKey.KEEP_SETTINGS)).isTrue();
    }

    @Test
    void passesOptionsToRunsWithoutStartingTheComposeFile(@TempDir Path files) throws IOException {
        Path compose = Files.writeString(files.resolve("empty.yaml"), "services: {}");
        Matrix matrix = read("targets: [{system: etcd, compose: " + compose + ", time-limit: 7s}]");

        CampaignTarget target = TargetResolver.preview(matrix, line -> {}).get(0);

        assertThat(target.name()).isEqualTo("etcd, docker empty.yaml");
        assertThat(target.faults()).contains("service:kill");
        assertThat(PlannedRun.of(matrix.plugins(), target, "register", List.of("kill"), 3)
                        .lengthenedFor(Duration.ofHours(8))
                        .arguments())
                .containsSequence("--compose", compose.toString(), "--time-limit", "7s")
                .containsOnlyOnce("--time-limit")
                .doesNotContain("--set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            targets:\\n  - system: ratis\\n    sett: {a: b} | 3: sett is not a known key; did you mean set?
            targets: [{system: etcd, compose: a.yaml, nodes: 3}] | 1: compose defines the nodes
            targets: [{system: etcd, image: a, env: local}] | 1: compose and image need containers
            targets: [{system: etcd, time-limit: soon}] | 1: time-limit (soon) is not a duration
            faults: [kil]                              | 1: fault (kil) is not known
            faults:\\n  - kill\\n  - pause\\n  - kil    | 4: fault (kil) is not known
            targets:\\n  - binary: 3                   | 2: a target has no system
            targets:\\n  - system: ectd\\nfaults: [kill] | 2: system (ectd) is unknown; did you mean etcd?
            workloads:\\n  - storr\\nfaults: [kill]    | 2: workload (storr) is not known
            targets: [{system: ratis, env: x}]   | 1: --env (x) is unknown or not installed; use local, docker, ssh or external
            targets: [{system: ratis, env: ssh}] | 1: --env ssh requires --hosts
            targets:\\n  - system: ratis\\n    weight: 0  | 3: weight (0) must be at least 1
            targets:\\n  - system: ratis\\n    weight: two | 3: weight (two) is not a valid number
            targets: [ratis]                             | 1: an entry of targets (ratis) must be a mapping
            workloads: register                        | 1: workloads (register) must be a list
            workloads:\\nfaults: [kill]                | 1: workloads has no value; set one or remove the key
            faults: []                                 | 1: faults is empty; omit it to test everything
            targets:\\n  - system: ratis\\n    set:\\n      read: | 4: read has no value
            max-p99: fast                        | 1: max-p99 (fast) is not a duration
            max-p99: 1s\\nmax-errors: few | 2: max-errors (few) is not a percentage
            max-unknown: 150%                          | 1: max-unknown (150%) is not a percentage
            faults: [kill]\\nfaults: [pause]           | 2: faults is set twice
            faults: [kill                              | 1: invalid YAML: expected
            """)
    void reportsLineOfError(String text, String expectedMessage) {
        assertThatThrownBy(() -> read(text.replace("\\n", "\n")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nightly.yaml, line " + expectedMessage);
    }

    /**
     * Covers errors in a campaign target that parsing misses, and that show only when the target's system is set up.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            targets:\\n  - system: ratis\\n    binary: "9.9" | 3: ratis 9.9 is not available; name a directory with Ratis
            targets:\\n  - system: ratis\\n    set:\\n      read: default\\n      raed: logged | 5: raed is not a setting
            targets:\\n  - system: ratis\\n    set:\\n      read: fast | 4: the setting read=fast is not allowed
            targets:\\n  - system: ratis\\n  - system: ratis | 3: duplicate target ratis 3.3.0, local
            """)
    void reportsLineOfInvalidTarget(String text, String expectedMessage) throws IOException {
        Matrix matrix = read(text.replace("\\n", "\n"));

        assertThatThrownBy(() -> TargetResolver.resolve(matrix, line -> {}))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nightly.yaml, line " + expectedMessage);
    }

    @Test
    void acceptsAvailableVersion() throws IOException {
        Matrix matrix = read("targets: [{system: ratis, binary: 3.3.0}]\nfaults: [kill]\n");

        assertThat(TargetResolver.resolve(matrix, line -> {}))
                .extracting(CampaignTarget::name)
                .containsExactly("ratis 3.3.0, local");
    }

    private Matrix read(String text) throws IOException {
        return Plans.matrix(Plugins.installed(), Files.writeString(directory.resolve("nightly.yaml"), text));
    }
}
