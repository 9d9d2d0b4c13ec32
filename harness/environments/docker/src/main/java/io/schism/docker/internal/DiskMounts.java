package io.schism.docker.internal;

import com.github.dockerjava.api.command.CreateVolumeResponse;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Device;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PropagationMode;
import com.github.dockerjava.api.model.SELContext;
import com.github.dockerjava.api.model.Volume;
import io.schism.docker.internal.agent.AgentControl;
import io.schism.docker.internal.image.AgentImage;
import io.schism.linux.spi.disk.KillWatcher;
import io.schism.linux.spi.disk.Mounter;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Does for the agent's disks what the agent has no privilege for: runs the {@link Mounter} and the {@link KillWatcher},
 * each in a container of its own. Not thread-safe.
 *
 * <p>Unmounting needs no helper. The mount points lie in a volume that is a file system of its own, which the engine
 * detaches, with all disks in it, as soon as neither the agent's container nor a mounter uses it.
 */
final class DiskMounts {
    private static final String POINTS = "/disks";
    private static final String NOBODY = "65534:65534";

    private final Helpers helpers;
    private final AgentImage programs;
    private final String image;
    private final boolean diskFaults;
    private final Consumer<String> errors;
    private final CreateVolumeResponse points;
    private final String sockets;
    private boolean watching;

    /**
     * Creates the volumes.
     *
     * @param image the name of the image that has the programs
     * @param errors receives the reason why a mounter has failed
     */
    DiskMounts(Helpers helpers, AgentImage programs, String image, Privileges privileges, Consumer<String> errors) {
        this.helpers = helpers;
        this.programs = programs;
        this.image = image;
        this.diskFaults = privileges == Privileges.DISK_FAULTS;
        this.errors = errors;
        points = helpers.volume("mounts", tmpfs("0700"));
        sockets = helpers.volume("sockets", tmpfs("0755")).getName();
    }

    private static Map<String, String> tmpfs(String mode) {
        return Map.of("type", "tmpfs", "device", "tmpfs", "o", "size=1m,mode=" + mode);
    }

    /** Returns the volumes of the agent, which must start before the first {@link #mount}. */
    List<Bind> agentVolumes() {
        return List.of(keepPointsMounted(), sockets(AccessMode.rw));
    }

    /** Read-only, because the mounter and the engine would follow a symbolic link in place of a mount point. */
    private Bind keepPointsMounted() {
        return new Bind(points.getName(), new Volume("/mounts"), AccessMode.ro);
    }

    private Bind sockets(AccessMode mode) {
        return new Bind(sockets, new Volume(AgentControl.SOCKETS), mode);
    }

    /**
     * Mounts disks and hands them to the agent. The mounter's container is gone when this returns.
     *
     * @throws FaultException if the engine does not support that
     */
    void mount(List<Node> nodes) {
        List<String> arguments = new ArrayList<>(List.of(AgentControl.SOCKETS, POINTS));
        nodes.forEach(node -> arguments.add(node.name()));
        try {
            helpers.runOnce("mounter", image, mounter(), programs.command(Mounter.class, arguments));
        } catch (FaultException e) {
            errors.accept(e.getMessage() + "\n");
            throw new FaultException("it cannot mount FUSE file systems; see nodes/disks.log", e);
        }
        // A node cannot die while its file operation is held, so the disk must learn that it is being killed.
        if (diskFaults && !watching) {
            HostConfig watcher = isolated().withBinds(sockets(AccessMode.ro));
            var _ = helpers.agent(
                    image, watcher, NOBODY, programs.command(KillWatcher.class, List.of(AgentControl.SOCKETS)));
            watching = true;
        }
    }

    private HostConfig mounter() {
        // Only a bind mount can propagate mounts. It may not lie in a volume, to which it would propagate and stay.
        Bind shared = new Bind(
                points.getMountpoint(),
                new Volume(POINTS),
                AccessMode.rw,
                SELContext.none,
                null,
                PropagationMode.RSHARED);
        return isolated()
                .withCapAdd(Capability.SYS_ADMIN)
                .withDevices(new Device("rw", "/dev/fuse", "/dev/fuse"))
                // The default profile forbids mount(2).
                .withSecurityOpts(List.of("no-new-privileges", "apparmor=unconfined"))
                .withBinds(keepPointsMounted(), shared, sockets(AccessMode.ro));
    }

    /** The kernel names callers by their IDs in the mounter's PID namespace, so the watcher must share that. */
    private HostConfig isolated() {
        HostConfig config = HostConfig.newHostConfig()
                .withNetworkMode("none")
                .withReadonlyRootfs(true)
                .withSecurityOpts(List.of("no-new-privileges"))
                .withCapDrop(Capability.ALL);
        return diskFaults ? config.withPidMode("host") : config;
    }

    /** Creates the volume that shows a node's mounted disk, and returns its name. */
    String volume(Node node) {
        return helpers.volume(
                        node + "-disk",
                        Map.of("type", "none", "o", "bind", "device", points.getMountpoint() + "/" + node))
                .getName();
    }
}
