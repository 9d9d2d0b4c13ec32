package io.schism.nightly.internal.kubernetes;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.InputLimit;
import io.schism.nightly.internal.shard.ShardFiles;
import java.io.IOException;
import java.nio.file.Path;

/** Limits what a pod can store in the local copy of its shard. Not thread-safe. */
final class TransferQuota {
    /** The least that a file counts for, which also limits the number of files. */
    private static final long BLOCK_BYTES = 4_096;

    private final Path directory;
    private final long maxBytes;

    /** A lower bound of the bytes left. Files are replaced and pruned, so it is measured again when it runs out. */
    private long room;

    TransferQuota(Path directory, long maxBytes) {
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    /**
     * Reserves room for a file that a pod has announced.
     *
     * @throws EnvironmentException if there is none
     */
    void reserve(String name, long size) throws IOException {
        boolean ofRun = name.startsWith("runs/") && !name.contains("..");
        if (!ofRun && size > InputLimit.POD_RECORD.value()) {
            throw new EnvironmentException(InputLimit.POD_RECORD.exceededBy("a pod's record of " + Formats.bytes(size))
                    + "; check its image, or use more shards");
        }
        long cost = Math.max(size, BLOCK_BYTES);
        if (cost > room) {
            room = maxBytes
                    - ShardFiles.list(directory, directory).stream()
                            .mapToLong(file ->
                                    Math.max(directory.resolve(file).toFile().length(), BLOCK_BYTES))
                            .sum();
        }
        if (cost > room) {
            throw new EnvironmentException("the files of a pod would take more than " + Formats.bytes(maxBytes) + " in "
                    + directory + "; increase --keep and resume the campaign");
        }
        room -= cost;
    }
}
