package io.schism.docker.internal;

import io.schism.api.environment.NodeUsage;
import io.schism.api.spi.process.Signals;
import io.schism.base.spi.process.ProcessTable;
import io.schism.base.spi.process.Shell;
import io.schism.docker.internal.sidecar.Sidecar;
import io.schism.nemesis.FaultException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and signals container processes directly on the host. Reading {@code /proc} takes microseconds, whereas a
 * signal or a {@code ps} through the engine takes tens of milliseconds.
 *
 * <p>If the engine is remote or the harness is not root, the processes are not visible, and callers fall back to the
 * engine. Thread-safe.
 */
final class HostProcesses implements AutoCloseable {
    private final boolean visible;
    private final ProcessTable table = ProcessTable.ofThisMachine();
    private @Nullable Signals signals;

    private HostProcesses(boolean visible) {
        this.visible = visible;
    }

    /**
     * Returns an instance that looks for container processes on this machine, for use with a local container engine.
     */
    static HostProcesses ofThisMachine() {
        return new HostProcesses(true);
    }

    /** Returns an instance that sees no processes, as with a remote engine. */
    static HostProcesses invisible() {
        return new HostProcesses(false);
    }

    /**
     * Returns whether all threads of a process are stopped.
     *
     * @param pid the PID reported by the engine
     * @param sidecar identifies the expected container; with a remote engine, the PID may belong to an unrelated local
     *     process
     * @return empty if the process is not visible from this host
     */
    Optional<Boolean> isStopped(long pid, Sidecar sidecar) {
        try {
            if (!isVisible(pid, sidecar)) {
                return Optional.empty();
            }
            return Optional.of(table.state(pid) == 'T');
        } catch (IOException invisible) {
            return Optional.empty();
        }
    }

    /** Returns whether a process of a container is visible from this host and has not been reaped. */
    boolean exists(long pid, Sidecar sidecar) {
        try {
            return isVisible(pid, sidecar);
        } catch (IOException invisible) {
            return false;
        }
    }

    /**
     * Sends {@code STOP} or {@code CONT} to a process and its process group.
     *
     * @return whether the signal was sent; if not, the caller must send it through the engine
     */
    synchronized boolean signal(String name, long pid, Sidecar sidecar) {
        try {
            if (!isVisible(pid, sidecar)) {
                return false;
            }
            Signals sender = signals;
            if (sender == null) {
                sender = new Signals(Shell.ofThisMachine());
                signals = sender;
            }
            return sender.send(name, pid);
        } catch (IOException | FaultException invisible) {
            return false;
        }
    }

    /**
     * Measures a container's process, if it is visible from this host.
     *
     * @param data the data directory inside the container, or empty if it must not be read
     */
    NodeUsage usage(long pid, Sidecar sidecar, Optional<String> data) {
        try {
            return isVisible(pid, sidecar)
                    ? NodeUsage.measure(Optional.of(pid), data.map(path -> Path.of("/proc/" + pid + "/root" + path)))
                    : NodeUsage.UNKNOWN;
        } catch (IOException invisible) {
            return NodeUsage.UNKNOWN;
        }
    }

    private boolean isVisible(long pid, Sidecar sidecar) throws IOException {
        if (!visible || sidecar.container().isEmpty()) {
            return false;
        }
        Path process = Path.of("/proc", String.valueOf(pid));
        return Files.readString(process.resolve("cgroup")).contains(sidecar.container())
                || Files.readString(process.resolve("mountinfo"))
                        .lines()
                        .anyMatch(mount -> isHostsFileMount(mount, sidecar));
    }

    /**
     * Returns whether a {@code mountinfo} line is the {@code /etc/hosts} mount that a node shares with its sidecar.
     * With a rootless engine that has no cgroups, this is the only way to identify a process's container.
     */
    private static boolean isHostsFileMount(String mount, Sidecar sidecar) {
        String[] fields = mount.split(" ", 6); // mount ID, parent ID, device, root, mount point
        return fields.length > 5
                && fields[3].endsWith("/containers/" + sidecar.sidecarId() + "/hosts")
                && fields[4].equals("/etc/hosts");
    }

    @Override
    public synchronized void close() {
        if (signals != null) {
            signals.close();
        }
    }
}
