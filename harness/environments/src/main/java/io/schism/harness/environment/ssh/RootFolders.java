package io.schism.harness.environment.ssh;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.docker.image.Recipe;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Uploads the root file system in which nodes run to each host. Like a container image, it holds local binaries and
 * their libraries, so hosts need neither etcd nor Java, and all run the same build. Thread-safe.
 */
final class RootFolders implements AutoCloseable {
    private final Function<String, Recipe> recipes;
    private final Consumer<String> narrator;
    private final Map<String, Sent> programs = new ConcurrentHashMap<>();

    /** {@code recipes} maps a binary to the files that it needs, and {@code narrator} receives progress messages. */
    RootFolders(Function<String, Recipe> recipes, Consumer<String> narrator) {
        this.recipes = recipes;
        this.narrator = narrator;
    }

    private record Sent(String folder, Path archive, Set<String> hosts) {}

    /** Returns the root directory for a binary on a host, uploading it first if necessary. */
    String on(SshMachine machine, String program) {
        Sent sent = programs.computeIfAbsent(program, this::packed);
        if (!sent.hosts.contains(machine.host())) {
            machine.feed(sent.archive, "unpack", sent.folder);
            sent.hosts.add(machine.host());
        }
        return machine.run("run_path", sent.folder);
    }

    private Sent packed(String program) {
        Recipe recipe = recipes.apply(program);
        narrator.accept("uploading " + recipe.contents() + " to the hosts");
        try {
            Path archive = ScratchFiles.file("root", ".tar");
            try (OutputStream out = Files.newOutputStream(archive)) {
                recipe.writeTo(out);
            }
            return new Sent("root-" + recipe.tag(), archive, ConcurrentHashMap.newKeySet());
        } catch (IOException e) {
            throw new EnvironmentException("cannot archive " + program + " for upload: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        for (Sent sent : programs.values()) {
            try {
                Files.deleteIfExists(sent.archive);
            } catch (IOException e) {
                narrator.accept("could not remove " + sent.archive + ": " + e.getMessage());
            }
        }
    }
}
