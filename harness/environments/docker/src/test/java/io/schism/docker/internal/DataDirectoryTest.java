package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.schism.api.environment.LaunchSpec;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import io.schism.api.spi.storage.Storage;
import io.schism.api.system.DataFiles;
import io.schism.api.system.NodeRequirements;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DataDirectoryTest {
    private static final Mounts VOLUME_AT_DATA = mounts(Map.of(Path.of("/data"), Medium.VOLUME));

    private Optional<String> named = Optional.empty();
    private Optional<String> ofSystem = Optional.empty();
    private List<String> imageVolumes = List.of();

    @Test
    void anEmptiedDirectoryIsEitherALossOrNamed() {
        imageVolumes = List.of("/cache");
        List<String> notes = new ArrayList<>();
        DataDirectory certain = find(VOLUME_AT_DATA, "/cache/a", "/data").orElseThrow();
        DataDirectory doubtful =
                find(VOLUME_AT_DATA, "/cache/a", "/data", "/data/wal").orElseThrow();

        assertThat(certain.reportEmptied("n1", VOLUME_AT_DATA, "here", notes::add))
                .isTrue();
        assertThat(doubtful.reportEmptied("n2", VOLUME_AT_DATA, "here", notes::add))
                .isFalse();
        assertThat(notes).singleElement().asString().contains("/cache of n2 was emptied");
    }

    @Test
    void namesTheVolumeBesideWhichTheDataLies() {
        ofSystem = Optional.of("db");

        DataDirectory found = find(VOLUME_AT_DATA, "/app/db/wal").orElseThrow();

        assertThat(found.storage(VOLUME_AT_DATA, "HINT", _ -> false))
                .isEqualTo(new Storage(Medium.CONTAINER, "/app/db", "only /data would last"));
    }

    @Test
    void prefersTheSystemsDirectoryOnTmpfsToAStrayFile() {
        ofSystem = Optional.of("/memory/db");
        Mounts mounts = mounts(Map.of(Path.of("/memory"), Medium.TMPFS));

        assertThat(find(mounts, "/app/generated.conf").orElseThrow().storage(mounts, "HINT", _ -> false))
                .isEqualTo(new Storage(Medium.TMPFS, "/memory/db"));
    }

    @Test
    void guessesTheOnlyTmpfsThatMayHoldData() {
        Mounts mounts = mounts(Map.of(Path.of("/tmp"), Medium.TMPFS, Path.of("/db"), Medium.TMPFS));

        Storage storage = find(mounts).orElseThrow().storage(mounts, "HINT", _ -> false);

        assertThat(storage.directory()).isEqualTo("/db");
        assertThat(storage.reason()).contains("tmpfs", "if the data is elsewhere, name its directory HINT");
        assertThat(find(mounts(Map.of(Path.of("/tmp"), Medium.TMPFS)))).isEmpty();
    }

    @Test
    void doubtsAGuessOnlyIfTheNodeAlsoWritesToAVolume() {
        imageVolumes = List.of("/cache");

        assertThat(find(VOLUME_AT_DATA, "/cache/a", "/data", "/data/wal")
                        .orElseThrow()
                        .isDoubtful(VOLUME_AT_DATA))
                .isTrue();
        assertThat(find(VOLUME_AT_DATA, "/cache/a", "/data").orElseThrow().isDoubtful(VOLUME_AT_DATA))
                .isFalse();
    }

    @Test
    void keepsANamedDirectoryWhoseFilesAppearOnAVolumeOnlyIfItIsALink() {
        named = Optional.of("/link");

        DataDirectory found = find(VOLUME_AT_DATA, "/data/wal").orElseThrow();

        assertThat(found.storage(VOLUME_AT_DATA, "HINT", "/link"::equals).medium())
                .isEqualTo(Medium.VOLUME);
        assertThat(found.storage(VOLUME_AT_DATA, "HINT", _ -> false).medium()).isEqualTo(Medium.CONTAINER);
    }

    @Test
    void doubtsALossIfAllFilesAreOnAVolumeBelowTheDirectory() {
        named = Optional.of("/db");
        Mounts mounts = mounts(Map.of(Path.of("/db/member"), Medium.VOLUME));

        assertThat(find(mounts, "/db/member", "/db/member/wal").orElseThrow().isDoubtful(mounts))
                .isTrue();
        assertThat(find(mounts, "/db/member", "/db/wal").orElseThrow().isDoubtful(mounts))
                .isFalse();
    }

    @Test
    void takesADirectoryToBeInUseOnlyIfItWasSeenOrNamed() {
        Mounts scratch = mounts(Map.of(Path.of("/scratch"), Medium.TMPFS));
        assertThat(find(scratch).orElseThrow().isInUse(scratch)).isFalse();

        named = Optional.of("/scratch");
        assertThat(find(scratch, "/app/pid").orElseThrow().isInUse(scratch)).isTrue();

        named = Optional.of("/db");
        assertThat(find(scratch, "/db", "/app/pid").orElseThrow().isInUse(scratch))
                .isFalse();
        assertThat(find(scratch, "/db", "/db/wal").orElseThrow().isInUse(scratch))
                .isTrue();
    }

    @Test
    void readsTheMountsOfTestcontainersAndMakesRoomForTheDisk() {
        HostConfig config = HostConfig.newHostConfig()
                .withBinds(Bind.parse("/tmp/a:/bound"), Bind.parse("/etc/a:/conf:ro"))
                .withTmpFs(Map.of("/first/", "rw"))
                .withMounts(List.of(
                        new Mount().withType(MountType.TMPFS).withTarget("/second"),
                        new Mount().withType(MountType.VOLUME).withTarget("/third")));
        HostConfigMounts mounts = new HostConfigMounts(config);

        assertThat(mounts.read())
                .isEqualTo(mounts(Map.of(
                        Path.of("/bound"), Medium.VOLUME,
                        Path.of("/first"), Medium.TMPFS,
                        Path.of("/second"), Medium.TMPFS,
                        Path.of("/third"), Medium.ANONYMOUS_VOLUME)));
        mounts.mount(new UserContainers.DiskVolume("one", "/first"));
        mounts.mount(new UserContainers.DiskVolume("two", "/second"));
        assertThat(mounts.read().targetsOf(Medium.VOLUME)).containsExactly("/bound", "/first", "/second");
    }

    private static Mounts mounts(Map<Path, Medium> byTarget) {
        return new Mounts(byTarget, Medium.CONTAINER);
    }

    /** The directory of the first created file is the likeliest. */
    private Optional<DataDirectory> find(Mounts mounts, String... created) {
        NodeRequirements system = new NodeRequirements() {
            @Override
            public Optional<String> dataDirectory(LaunchSpec container) {
                return ofSystem;
            }
        };
        Optional<String> likeliest =
                List.of(created).stream().findFirst().map(file -> file.substring(0, file.lastIndexOf('/')));
        return DataDirectory.find(
                new NodeDefinition(new LaunchSpec(List.of("db"), Map.of()), "/app", named, imageVolumes),
                mounts,
                new DataFinder(List.of(created), likeliest),
                system,
                DataFiles.UNKNOWN);
    }
}
