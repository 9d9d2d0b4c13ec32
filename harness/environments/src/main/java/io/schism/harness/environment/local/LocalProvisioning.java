package io.schism.harness.environment.local;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.Provisioning;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.Site;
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
    private static final long PROGRAM_SECONDS = 20;

    private final Sites places;
    private final Directories directories;
    private final LocalProcesses processes;
    private final Deque<Site> removed = new ArrayDeque<>();

    LocalProvisioning(Sites places, Directories directories, LocalProcesses processes) {
        this.places = places;
        this.directories = directories;
        this.processes = processes;
    }

    @Override
    public synchronized Site addNode() {
        Site free = removed.poll();
        if (free != null) {
            return free;
        }
        try {
            String last = Collections.max(processes.nodes()).name();
            Site site = places.open(new Node("n" + (Integer.parseInt(last.substring(1)) + 1)));
            processes.add(site);
            return site;
        } catch (EnvironmentException e) {
            throw new FaultException("cannot add a node: " + e.getMessage(), e);
        }
    }

    @Override
    public synchronized void removeNode(Node added) {
        Site site = processes.site(added);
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
        List<String> words = command.apply(file.toString());
        try {
            Path output = ScratchFiles.file("output", ".log");
            try {
                ProcessBuilder builder =
                        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(output.toFile());
                Shell.withoutProxies(builder.environment());
                return ended(builder.start(), String.join(" ", words), output);
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            throw new FaultException("cannot run " + words.get(0) + " for " + node + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void put(Node node, Path file, String folder, String name) {
        try {
            Path to = Files.createDirectory(directories.seen(node).resolve(folder));
            Files.copy(file, to.resolve(name));
        } catch (IOException e) {
            throw new FaultException("cannot copy " + name + " to " + node + ": " + e, e);
        }
    }

    @Override
    public boolean replaceData(Node dead, String folder) {
        requireDead(dead);
        if (!Files.isDirectory(directories.seen(dead).resolve(folder))) {
            return false;
        }
        try {
            directories.replace(dead, folder);
            return true;
        } catch (IOException e) {
            throw new FaultException(
                    "cannot replace the data of " + dead + " with the contents of " + folder + ": " + e, e);
        }
    }

    private static String ended(Process process, String what, Path output) throws IOException {
        try {
            process.getOutputStream().close();
            if (!process.waitFor(PROGRAM_SECONDS, TimeUnit.SECONDS)) {
                throw new FaultException(what + " did not exit within " + PROGRAM_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for " + what, e);
        } finally {
            process.destroyForcibly();
        }
        String printed = Files.readString(output).strip();
        if (process.exitValue() != 0) {
            throw new FaultException(what + " failed with status " + process.exitValue() + ": "
                    + printed.substring(printed.lastIndexOf('\n') + 1));
        }
        return printed;
    }

    private void requireDead(Node node) {
        if (processes.state(node) != State.DEAD) {
            throw new FaultException("cannot modify the data of " + node + " while it is running; kill it first");
        }
    }

    @Override
    public Optional<String> programRefusal(String program) {
        return Optional.empty();
    }
}
