package io.schism.etcd.internal.release;

import io.schism.api.spi.file.ScratchFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory inside the cache, from which files can be moved atomically. It is removed on close or when
 * the JVM is terminated, and after {@code kill -9} by the next fetch.
 */
public final class Staging implements AutoCloseable {
    private final Path directory;
    private final Thread onTermination = new Thread(this::abort, "schism-fetch-cleanup");

    public Staging(Path cache) throws IOException {
        ScratchFiles.removeOrphans(Files.createDirectories(cache));
        directory = ScratchFiles.directory(cache, "fetch");
        Runtime.getRuntime().addShutdownHook(onTermination);
    }

    public Path directory() {
        return directory;
    }

    private void abort() {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        remove();
    }

    private void remove() {
        ScratchFiles.removeQuietly(directory);
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(onTermination);
        } catch (IllegalStateException terminating) {
            // The hook is already running.
        }
    }
}
