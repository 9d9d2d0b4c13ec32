package io.schism.docker.internal;

import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Driver;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.Volume;
import com.github.dockerjava.api.model.VolumeOptions;
import io.schism.api.spi.storage.ComposeVolumes;
import io.schism.api.spi.storage.Medium;
import io.schism.api.spi.storage.Mounts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The mounts of a container that Testcontainers is about to create. Not thread-safe. */
final class HostConfigMounts {
    private final HostConfig config;

    HostConfigMounts(HostConfig config) {
        this.config = config;
    }

    /** Returns what the user has declared. Call this before {@link #mount}. */
    Mounts read() {
        Map<Path, Medium> byTarget = new HashMap<>();
        for (Bind bind : config.getBinds()) {
            if (bind.getAccessMode() != AccessMode.ro) {
                byTarget.put(Mounts.target(bind.getVolume().getPath()), Medium.VOLUME);
            }
        }
        for (Mount mount : mounts()) {
            if (!Boolean.TRUE.equals(mount.getReadOnly())) {
                byTarget.put(target(mount), medium(mount));
            }
        }
        inMemory().keySet().forEach(path -> byTarget.put(Mounts.target(path), Medium.TMPFS));
        boolean borrows = config.getVolumesFrom() != null && config.getVolumesFrom().length > 0;
        return new Mounts(byTarget, borrows ? Medium.VOLUME : Medium.CONTAINER);
    }

    private static Medium medium(Mount mount) {
        boolean tmpfsVolume = Optional.ofNullable(mount.getVolumeOptions())
                .map(VolumeOptions::getDriverConfig)
                .map(Driver::getOptions)
                .filter(ComposeVolumes::isInMemory)
                .isPresent();
        if (mount.getType() == MountType.TMPFS || tmpfsVolume) {
            return Medium.TMPFS;
        }
        return Objects.requireNonNullElse(mount.getSource(), "").isEmpty() ? Medium.ANONYMOUS_VOLUME : Medium.VOLUME;
    }

    /** Mounts a disk in place of whatever is at its directory. */
    void mount(UserContainers.DiskVolume disk) {
        Path target = Mounts.target(disk.target());
        config.withBinds(Stream.concat(
                        Stream.of(config.getBinds())
                                .filter(bind -> !Mounts.target(bind.getVolume().getPath())
                                        .equals(target)),
                        Stream.of(new Bind(disk.name(), new Volume(disk.target()))))
                .toList());
        config.withMounts(
                mounts().stream().filter(mount -> !target(mount).equals(target)).toList());
        Map<String, String> others = new HashMap<>(inMemory());
        others.keySet().removeIf(path -> Mounts.target(path).equals(target));
        config.withTmpFs(others);
    }

    private List<Mount> mounts() {
        return Objects.requireNonNullElse(config.getMounts(), List.of());
    }

    private Map<String, String> inMemory() {
        return Objects.requireNonNullElse(config.getTmpFs(), Map.of());
    }

    private static Path target(Mount mount) {
        return Mounts.target(String.valueOf(mount.getTarget()));
    }
}
