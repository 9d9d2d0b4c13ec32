package io.schism.ssh.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.linux.spi.image.ImageSpec;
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
final class RootDirectories implements AutoCloseable {
    private final Function<String, ImageSpec> imageSpecs;
    private final Consumer<String> progress;
    private final Map<String, Upload> uploads = new ConcurrentHashMap<>();

    /**
     * Creates the uploader.
     *
     * @param imageSpecs maps a binary to the files that it needs
     * @param progress receives progress messages
     */
    RootDirectories(Function<String, ImageSpec> imageSpecs, Consumer<String> progress) {
        this.imageSpecs = imageSpecs;
        this.progress = progress;
    }

    private record Upload(String directory, Path archive, Set<String> hosts) {}

    /** Returns the root directory for a binary on a host, uploading it first if necessary. */
    String ensureUploaded(SshMachine machine, String program) {
        Upload upload = uploads.computeIfAbsent(program, this::createArchive);
        if (!upload.hosts.contains(machine.host())) {
            machine.runWithInput(upload.archive, "unpack", upload.directory);
            upload.hosts.add(machine.host());
        }
        return machine.run("run_path", upload.directory);
    }

    private Upload createArchive(String program) {
        ImageSpec spec = imageSpecs.apply(program);
        progress.accept("uploading " + spec.description() + " to the hosts");
        try {
            Path archive = ScratchFiles.file("root", ".tar");
            try (OutputStream out = Files.newOutputStream(archive)) {
                spec.writeTo(out);
            }
            return new Upload("root-" + spec.tag(), archive, ConcurrentHashMap.newKeySet());
        } catch (IOException e) {
            throw new EnvironmentException("cannot archive " + program + " for upload: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        for (Upload upload : uploads.values()) {
            try {
                ScratchFiles.remove(upload.archive);
            } catch (IOException e) {
                progress.accept("could not remove " + upload.archive + ": " + e.getMessage());
            }
        }
    }
}
