package io.schism.etcd.internal.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.EnvironmentException;
import io.schism.etcd.spi.server.EtcdVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class EtcdReleasesTest {
    @TempDir
    Path directory;

    private EtcdReleases releases;

    @BeforeEach
    void createFakeReleases() throws IOException {
        for (String version : new String[] {
            "3.4.23", "3.4.30", "3.5.9", "3.5.16", "3.6.1", "3.7.0-rc.10", "3.7.0-rc.2", "notes", "3.5"
        }) {
            Path program = Files.createDirectories(directory.resolve(version)).resolve("etcd");
            Files.createFile(program).toFile().setExecutable(true);
        }
        Files.createDirectories(directory.resolve("3.5.99"));
        releases = new EtcdReleases(directory);
    }

    @Test
    void listsVersionsOldestFirst() {
        assertThat(releases.versions())
                .containsExactly("3.4.23", "3.4.30", "3.5.9", "3.5.16", "3.6.1", "3.7.0-rc.2", "3.7.0-rc.10");
        assertThat(new EtcdReleases(directory.resolve("nowhere")).versions()).isEmpty();
    }

    @Test
    void usesTheNewestReleaseAndSaysSoIfNoEtcdIsOnThePath() {
        List<String> notices = new ArrayList<>();
        String newest = directory.resolve("3.7.0-rc.10/etcd").toString();

        assertThat(releases.select(Optional.empty(), name -> false, notices::add))
                .contains(newest);
        assertThat(notices).singleElement().asString().contains("no etcd on the PATH", newest);
        assertThat(releases.select(Optional.of("etcd"), name -> false, notices::add))
                .contains(newest);
    }

    @Test
    void replacesNeitherTheEtcdOnThePathNorTheUsersChoice() {
        List<String> notices = new ArrayList<>();

        assertThat(releases.select(Optional.empty(), name -> true, notices::add))
                .contains("etcd");
        assertThat(releases.select(Optional.of("bin/etcd"), name -> false, notices::add))
                .contains("bin/etcd");
        assertThat(releases.select(Optional.of("3.5"), name -> false, notices::add))
                .contains(directory.resolve("3.5.16/etcd").toString());
        assertThat(new EtcdReleases(directory.resolve("nowhere")).select(Optional.empty(), name -> false, notices::add))
                .isEmpty();
        assertThat(notices).isEmpty();
    }

    @Test
    void offersUpgradesOnlyWithTwoVersions(@TempDir Path cache) throws IOException {
        Path program = Files.createDirectories(cache.resolve("3.7.5")).resolve("etcd");
        assertThat(Files.createFile(program).toFile().setExecutable(true)).isTrue();
        EtcdReleases single = new EtcdReleases(cache);

        assertThat(single.upgradeCheck(false).toString())
                .contains("no second version")
                .doesNotContain("etcd 3.7");
        assertThat(single.upgradeCheck(true).toString()).contains("to and from etcd 3.7.5");
        assertThat(releases.upgradeCheck(false).toString()).contains("to and from etcd 3.4.23");
    }

    @Test
    void resolvesVersionToNewestMatchAndKeepsPaths() {
        assertThat(releases.program("3.5"))
                .isEqualTo(directory.resolve("3.5.16/etcd").toString());
        assertThat(releases.program("3.5.9"))
                .isEqualTo(directory.resolve("3.5.9/etcd").toString());
        assertThat(releases.program("v3.7")).endsWith("3.7.0-rc.10/etcd");
        assertThat(releases.program("3.7.0-rc.2")).endsWith("3.7.0-rc.2/etcd");
        assertThat(releases.program("etcd")).isEqualTo("etcd");
        assertThat(releases.program("/opt/3.5/etcd")).isEqualTo("/opt/3.5/etcd");
        assertThatThrownBy(() -> releases.program("3.3"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("no etcd 3.3 in " + directory)
                .hasMessageContaining("3.4.23, 3.4.30")
                .hasMessageContaining("install it with ./schism fetch etcd 3.3")
                .hasMessageNotContaining("\n");
    }

    @Test
    void takesNeitherACopyNorALinkToOneForARelease(@TempDir Path elsewhere) throws IOException {
        Path copy = Files.copy(Path.of(releases.program("3.5")), elsewhere.resolve("etcd"));
        Path link = Files.createSymbolicLink(directory.resolve("3.5.99/etcd"), copy);

        assertThat(releases.isRelease(releases.program("3.5.16"))).isTrue();
        assertThat(releases.isRelease(copy.toString())).isFalse();
        assertThat(releases.isRelease(link.toString())).isFalse();
        assertThat(releases.pathInImage(Path.of(releases.program("3.5.16")))).isEqualTo("/usr/bin/etcd");
        assertThat(releases.pathInImage(copy)).isEqualTo("/usr/local/bin/etcd");
    }

    @Test
    void resolvesMinimumVersionToNewestPatch() {
        assertThat(releases.program("3.5.9+"))
                .isEqualTo(directory.resolve("3.5.16/etcd").toString());
        assertThat(releases.program("3.4.24+"))
                .isEqualTo(directory.resolve("3.4.30/etcd").toString());
        assertThatThrownBy(() -> releases.program("3.5.17+"))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContaining("no etcd 3.5 that is 3.5.17 or newer in " + directory)
                .hasMessageContaining("./schism fetch etcd 3.5,");
    }

    @Test
    void upgradesToTheNewestOfTheNextMinorVersion() {
        assertThat(upgradeTarget("3.4.23")).endsWith("3.5.16/etcd");
        assertThat(upgradeTarget("3.5.32")).endsWith("3.6.1/etcd");
        assertThat(upgradeTarget("3.3.25")).endsWith("3.4.30/etcd");
        assertThat(upgradeTarget("3.6.0")).endsWith("3.6.1/etcd");
        assertThat(upgradeTarget("3.6.1")).isEmpty();
        assertThat(upgradeTarget("3.6.11")).endsWith("3.7.0-rc.10/etcd");
    }

    /** Upgrading to 3.6 from a release before 3.5.32 is not supported. */
    @Test
    void upgradesToPatchReleaseFirstWhenEtcdRequiresIt() {
        assertThat(upgradeTarget("3.5.9")).endsWith("3.5.16/etcd");
        assertThat(upgradeTarget("3.5.16")).isEmpty();
    }

    @Test
    void readsCacheDirectoryFromEnvironment() {
        assertThat(EtcdReleases.directory(Map.of("SCHISM_ETCD_DIR", "/x", "XDG_CACHE_HOME", "/y")))
                .isEqualTo(Path.of("/x"));
        assertThat(EtcdReleases.directory(Map.of("XDG_CACHE_HOME", "/y"))).isEqualTo(Path.of("/y/schism/etcd"));
        assertThat(EtcdReleases.directory(Map.of("HOME", "/z"))).isEqualTo(Path.of("/z/.cache/schism/etcd"));
        assertThat(EtcdReleases.directory(Map.of())).endsWithRaw(Path.of(".cache/schism/etcd"));
    }

    private String upgradeTarget(String version) {
        return releases.upgradeTarget(EtcdVersion.tryParse(version).orElseThrow())
                .orElse("");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void sendsAVersionAsAReleaseAndAPathAsABuild() {
        assertThat(releases.filesOf("3.5").orElseThrow().release()).contains("etcd/3.5.16");
        assertThat(releases.filesOf(releases.program("3.5")).orElseThrow().release())
                .isEmpty();
        assertThat(releases.filesOf("3.9")).isEmpty();
        assertThat(releases.filesOf("etcd")).isEmpty();
    }

    @Test
    void findsBundledReleasesWithoutACache() {
        EtcdReleases inImage = new EtcdReleases(directory.resolve("nowhere"), Optional.of(directory));

        assertThat(inImage.isRelease(inImage.program("3.5"))).isTrue();
    }
}
