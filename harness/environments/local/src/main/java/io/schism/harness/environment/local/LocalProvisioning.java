package io.schism.harness.environment.local;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.NodeConfig;
import io.schism.harness.environment.Provisioning;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.process.Shell;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Adds and removes local nodes, and modifies the data of stopped nodes. Thread-safe. */
final class LocalProvisioning implements Provisioning {
    private static final long COMMAND_TIMEOUT_SECONDS = 20;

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
        try {
            return directories.wipe(dead);
        } catch (IOException e) {
            throw new FaultException("cannot delete the data of " + dead + ": " + e, e);
        }
    }

    @Override
    public String run(Node node, Path file, Function<String, List<String>> command) {
        List<String> arguments = command.apply(file.toString());
        try {
            Path output = ScratchFiles.file("output", ".log");
            try {
                ProcessBuilder builder =
                        new ProcessBuilder(arguments).redirectErrorStream(true).redirectOutput(output.toFile());
                Shell.withoutProxies(builder.environment());
                return awaitOutput(builder.start(), String.join(" ", arguments), output);
            } finally {
                Files.deleteIfExists(output);
            }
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
        try {
            directories.replace(dead, subdirectory);
            return true;
        } catch (IOException e) {
            throw new FaultException(
                    "cannot replace the data of " + dead + " with the contents of " + subdirectory + ": " + e, e);
        }
    }

    private static String awaitOutput(Process process, String commandLine, Path output) throws IOException {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new FaultException(commandLine + " did not exit within " + COMMAND_TIMEOUT_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + commandLine, e);
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output).strip();
        if (process.exitValue() != 0) {
            throw new FaultException(commandLine + " failed with status " + process.exitValue() + ": "
                    + text.substring(text.lastIndexOf('\n') + 1));
        }
        return text;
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
