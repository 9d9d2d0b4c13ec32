package io.schism.lockstep.spi.engine.workspace;

import io.schism.nemesis.control.DiskControl.FileOperation;
import io.schism.nemesis.spi.event.PathPattern;
import java.util.List;

/**
 * A kind of moment at which a node uses its disk. It stands in for the place in the server's code, which cannot be seen
 * from outside. Immutable.
 *
 * @param file the {@link PathPattern} of the file
 * @param calls the operation, after those that directly preceded it on such a file. They distinguish the first write
 *     of a new file from an append, for example, and the first of several removals from the second.
 */
public record FileSite(Stage stage, String file, List<String> calls) {
    private static final int MAX_CALLS = 3;
    private static final int SECTOR_BYTES = 512;

    /** What the node is doing, as far as its messages show that. */
    public enum Stage {
        /** It starts, whether or not for the first time. */
        RECOVERY,
        /** It truncates its log or installs a snapshot. */
        REWRITE,
        LEADING,
        FOLLOWING
    }

    /** Returns the site of the last of a step's operations. */
    public static FileSite of(Stage stage, List<FileOperation> operations) {
        String file = PathPattern.of(operations.getLast().path());
        List<String> calls = operations.subList(Math.max(0, operations.size() - MAX_CALLS), operations.size()).stream()
                .filter(operation -> PathPattern.of(operation.path()).equals(file))
                .map(FileSite::call)
                .toList();
        return new FileSite(stage, file, calls);
    }

    /** Returns this site without the operations that preceded it. */
    public FileSite withoutContext() {
        return new FileSite(stage, file, List.of(calls.getLast()));
    }

    /** Returns whether the operation is of this kind. A write that spans sectors is of none. */
    public boolean endsWith(FileOperation.Kind kind) {
        return calls.getLast().equals(kind.id());
    }

    /** A write that can be torn is a kind of its own. Only the disks of Java nodes report its length. */
    private static String call(FileOperation operation) {
        boolean spansSectors =
                operation.offset() % SECTOR_BYTES + operation.data().remaining() > SECTOR_BYTES;
        return spansSectors ? "long-write" : operation.kind().id();
    }
}
