package io.schism.core.internal.recognition;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.bugs.ReleasedPrograms;
import io.schism.api.spi.environment.ServerDigests;
import io.schism.base.spi.file.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildByContentTest {
    @Test
    void aWrappedReleaseIsOneButNotAForkOfTheSameVersion(@TempDir Path directory) throws IOException {
        Path fetched = Files.writeString(directory.resolve("fetched"), "etcd 3.6.18");
        assertThat(fetched.toFile().setExecutable(true)).isTrue();
        String wrapped = Sha256.of(Files.copy(fetched, directory.resolve("wrapped")));
        String fork = Sha256.of(Files.writeString(directory.resolve("fork"), "etcd 3.6.18, patched"));

        assertThat(build(List.of(fetched), Set.of(wrapped))).isEqualTo(Map.of(KnownBugs.BUILD, KnownBugs.RELEASE));
        assertCustom(build(List.of(fetched), Set.of(fork)), "differs from this machine's etcd 3.6.18");
        assertCustom(build(List.of(fetched), Set.of(wrapped, fork)), "differs");
        assertCustom(build(List.of(fetched), Set.of()), "could not be read");
    }

    @Test
    void saysHowToFetchAMissingRelease() {
        assertCustom(build(List.of(), Set.of("0")), "run ./schism fetch etcd 3.6.18");
    }

    @Test
    void anOfficialImageNeedsNoComparisonButMustRunItsOwnServer() {
        var official = new ReleasedPrograms.Claimed("etcd 3.6.18", List.of(), "", true);

        assertThat(BuildByContent.of(official, new Nodes(Set.of(), false))).isEmpty();
        assertCustom(BuildByContent.of(official, new Nodes(Set.of(), true)), "not from its image");
    }

    private record Nodes(Set<String> serverDigests, boolean runsForeignServer) implements ServerDigests {}

    private static Map<String, String> build(List<Path> released, Set<String> running) {
        return BuildByContent.of(
                new ReleasedPrograms.Claimed("etcd 3.6.18", released, "./schism fetch etcd 3.6.18", false),
                new Nodes(running, false));
    }

    private static void assertCustom(Map<String, String> build, String reason) {
        assertThat(build).containsEntry(KnownBugs.BUILD, KnownBugs.CUSTOM);
        assertThat(build.get(ReleasedPrograms.WHY_CUSTOM)).contains(reason);
    }
}
