package io.schism.local.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeConfig;
import io.schism.api.environment.Provisioning;
import io.schism.api.spi.admin.SnapshotFile;
import io.schism.api.spi.tap.Tappable;
import io.schism.base.spi.process.JvmOptions;
import io.schism.base.spi.process.Shell;
import io.schism.base.spi.process.Subprocess;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Adds and removes local nodes, and modifies the data of stopped nodes. Thread-safe. */
final class LocalProvisioning implements Provisioning {

    private final NodeConfigAllocator siteAllocator;
    private final Directories directories;
    private final LocalProcesses processes;
    private final Deque<NodeConfig> removed = new ArrayDeque<>();

    LocalProvisioning(NodeConfigAllocator siteAllocator, Directories directories, LocalProcesses processes) {
        this.siteAllocator = siteAllocator;
        this.directories = directories;
        this.processes = processes;
    }

    @Override
    public synchronized NodeConfig addNode() {
        NodeConfig reusable = removed.poll();
        if (reusable != null) {
            return reusable;
        }
        try {
            String last = Collections.max(processes.nodes()).name();
            NodeConfig site = siteAllocator.open(new Node("n" + (Integer.parseInt(last.substring(1)) + 1)));
            processes.add(site);
            return site;
        } catch (EnvironmentException e) {
            throw new FaultException("cannot add a node: " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void removeNode(Node added) {
        NodeConfig site = processes.site(added);
        if (removed.contains(site)) {
            return;
        }
        processes.kill(added);
        wipe(added);
        removed.add(site);
    }

    @Override
    public long wipe(Node dead) {
        requireDead(dead);
        processes.tap().changed(dead, Tappable.NodeChange.DATA_LOST);
        try {
            return directories.wipe(dead);
        } catch (IOException e) {
            throw new FaultException("cannot delete the data of " + dead + ": " + e, e);
        }
    }

    @Override
    public String run(Node node, Path file, Function<String, List<String>> command) {
        List<String> arguments = command.apply(file.toString());
        ProcessBuilder builder = new ProcessBuilder(arguments).redirectErrorStream(true);
        Shell.withoutProxies(builder.environment());
        JvmOptions.withoutInherited(builder);
        try {
            Subprocess.Result result = Subprocess.run(SnapshotFile.toolTimeout(List.of(file)), builder);
            String text = result.output().strip();
            if (result.exitCode() != 0) {
                throw new FaultException(String.join(" ", arguments) + " failed with status " + result.exitCode() + ": "
                        + text.substring(text.lastIndexOf('\n') + 1));
            }
            return text;
        } catch (IOException e) {
            throw new FaultException("cannot run " + arguments.get(0) + " for " + node + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void put(Node node, Path file, String subdirectory, String name) {
        try {
            Path to = Files.createDirectory(directories.visibleData(node).resolve(subdirectory));
            Files.copy(file, to.resolve(name));
        } catch (IOException e) {
            throw new FaultException("cannot copy " + name + " to " + node + ": " + e, e);
        }
    }

    @Override
    public boolean replaceData(Node dead, String subdirectory) {
        requireDead(dead);
        if (!Files.isDirectory(directories.visibleData(dead).resolve(subdirectory))) {
            return false;
        }
        processes.tap().changed(dead, Tappable.NodeChange.RESTORED);
        try {
            directories.replace(dead, subdirectory);
            return true;
        } catch (IOException e) {
            throw new FaultException(
                    "cannot replace the data of " + dead + " with the contents of " + subdirectory + ": " + e, e);
        }
    }

    private void requireDead(Node node) {
        if (processes.state(node) != State.DEAD) {
            throw new FaultException("cannot modify the data of " + node + " while it is running; kill it first");
        }
    }

    @Override
    public Optional<String> binaryUnsupportedReason(String program) {
        return Optional.empty();
    }
}
