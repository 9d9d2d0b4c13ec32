package io.schism.core.spi.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.core.spi.options.OwnSettings;
import io.schism.core.spi.options.OwnSettings.Setting;
import io.schism.core.spi.options.RunOptions;
import io.schism.core.spi.plugin.Plugins;
import io.schism.etcd.internal.NeedsEtcd;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resolves whole files against a real etcd's list of flags, and starts no cluster. */
class FromFileIT {

    @TempDir
    Path directory;

    private final List<String> printed = new ArrayList<>();

    @Test
    void takesTheSettingsOfAChartAndAsksForTheRest() throws IOException {
        TestSpec test = FromFile.resolve(etcd("""
                image: {repository: bitnami/etcd, tag: 3.5.16}
                replicaCount: 3
                auth:
                  rbac: {create: true, rootPassword: corp-secret}
                  client: {secureTransport: true}
                  peer: {secureTransport: true}
                autoCompactionMode: revision
                """), Plugins.installed(), printed::add);

        assertThat(test.get(TestKey.SET))
                .containsEntry("etcd.auto-compaction-mode", "revision")
                .doesNotContainKeys("tls", "auth");
        assertThat(String.join("\n", printed))
                .contains("dropped the flags that the installer or chart adds", "secureTransport", "rootPassword");
        assertThat(test.toString() + printed).doesNotContain("corp-secret");
    }

    @Test
    void namesEachSettingAsItIsSpelledInTheFileThatHasIt() throws IOException {
        Files.writeString(directory.resolve("etcd.env"), """
                ETCD_NAME=a
                ETCD_UNSAFE_NO_FSYNC="true"
                ETCD_CLIENT_CERT_AUTH=true
                OPTS=--max-wals 3
                """);

        OwnSettings own = ownSettings(etcd("""
                [Service]
                # ETCD_UNSAFE_NO_FSYNC=true and --max-wals 3 have moved.
                EnvironmentFile=/etc/etcd.env
                ExecStart=/usr/bin/etcd --enable-pprof --max-snapshots=2 $OPTS
                """));

        assertThat(own.all())
                .extracting(setting -> setting.spelling() + " in " + setting.file())
                .containsExactlyInAnyOrder(
                        "ETCD_UNSAFE_NO_FSYNC=true in etcd.env",
                        "--max-wals 3 in etcd.env",
                        "--enable-pprof in file",
                        "--max-snapshots=2 in file");
    }

    @Test
    void withoutASettingTheTestIsThatOfTheFileWithoutIt() throws IOException {
        List<String> lines = List.of(
                "unsafe-no-fsync: true",
                "heartbeat-interval: 50",
                "backend-batch-interval: 60500000000",
                "warning-apply-duration: 60250000000",
                "watch-progress-notify-interval: 1125000000");
        TestSpec written = etcd("name: a\nlisten-client-urls: http://127.0.0.1:2379\n" + String.join("\n", lines));
        TestSpec whole = FromFile.resolve(written, Plugins.installed(), printed::add);
        OwnSettings own = ownSettings(written);

        assertThat(own.all()).extracting(Setting::spelling).containsExactlyElementsOf(lines);
        for (Setting setting : own.all()) {
            List<String> rest = lines.stream()
                    .filter(line -> !line.equals(setting.spelling()))
                    .toList();
            TestSpec expected = FromFile.resolve(
                    etcd("name: a\nlisten-client-urls: http://127.0.0.1:2379\n" + String.join("\n", rest)),
                    Plugins.installed(),
                    printed::add);
            assertThat(whole.overriddenBy(own.without(TestSpec.EMPTY, Set.of(setting)))
                            .get(TestKey.SET))
                    .isEqualTo(expected.get(TestKey.SET));
        }
    }

    private static OwnSettings ownSettings(TestSpec written) {
        FromFile.Resolved file = FromFile.read(written, Plugins.installed(), line -> {});
        List<SettingOrigin> origins = new ArrayList<>(file.origins());
        file.test().get(TestKey.SET).keySet().forEach(name -> origins.add(SettingOrigin.derived(name)));
        return OwnSettings.of(file.test(), origins, Plugins.installed());
    }

    @Test
    void keepsWhatItDropsForTheScopeOfTheRun() throws IOException {
        TestSpec test = etcd("etcd --max-wals=3 --discovery-srv=example.com");

        assertThat(new RunOptions().with(test).build().droppedSettings())
                .extracting(ScopeItem::id)
                .containsExactly("discovery-srv");
    }

    @Test
    void doesNotClaimToHaveTakenWhatTheFileLacks() throws IOException {
        TestSpec test = from("raft.server.rpc.timeout.min=1s\nraft.server.rpc.timeout.max=2s\n");

        var unused = FromFile.resolve(test.with(TestKey.SYSTEM, "ratis"), Plugins.installed(), printed::add);

        assertThat(printed)
                .filteredOn(line -> line.contains("read=logged"))
                .singleElement()
                .asString()
                .contains("replaced");
    }

    @Test
    void saysThatLocalProcessesCannotLoseAnEmptyDir() throws IOException {
        FromFile.Resolved resolved = FromFile.read(etcd(pod("emptyDir: {}")), Plugins.installed(), printed::add);

        assertThat(resolved.test().get(TestKey.STORAGE)).containsExactly("empty-dir:/data");
        assertThat(resolved.dropped()).extracting(ScopeItem::id).contains("the loss of the data directory");
    }

    @Test
    void mentionsDurableStorageOnlyToOverrideThatOfARecording() throws IOException {
        TestSpec test = etcd(pod("hostPath: {path: /var/lib/etcd}"));

        assertThat(FromFile.resolve(test, Plugins.installed(), printed::add).has(TestKey.STORAGE))
                .isFalse();
        assertThat(printed).noneMatch(line -> line.contains("storage"));
        assertThat(FromFile.resolveForReplay(test, Plugins.installed()).get(TestKey.STORAGE))
                .containsExactly("volume");
    }

    private static String pod(String volume) {
        return """
                kind: Pod
                spec:
                  containers:
                  - {image: etcd, command: [etcd, --data-dir=/data], volumeMounts: [{name: a, mountPath: /data}]}
                  volumes: [{name: a, %s}]
                """.formatted(volume);
    }

    private TestSpec etcd(String text) throws IOException {
        NeedsEtcd.version("3.7");
        return from(text).with(TestKey.BINARY, "3.7");
    }

    private TestSpec from(String text) throws IOException {
        return TestSpec.EMPTY.with(
                TestKey.FROM, Files.writeString(directory.resolve("file"), text).toString());
    }
}
