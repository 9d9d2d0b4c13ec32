package io.schism.lockstep.spi.engine.workspace;

import io.schism.nemesis.control.DiskControl.FileOperation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The syncs, renames and other file operations of one node, for the comparison with another build. They decide what a
 * crash leaves behind, but show in no message. Thread-safe.
 */
public final class FileActivity {
    /** UUIDs, indexes and the random numbers of temporary files. */
    private static final Pattern NUMBERS =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|\\p{XDigit}{8,}|\\d+");

    private static final Set<FileOperation.Kind> IGNORED =
            Set.of(FileOperation.Kind.READ, FileOperation.Kind.WRITE, FileOperation.Kind.ALLOCATE);

    private final Set<String> operations = new TreeSet<>();

    /** Records an operation. Reads and writes are left out, because their number and order depend on buffering. */
    synchronized void add(FileOperation operation) {
        if (!IGNORED.contains(operation.kind())) {
            operations.add("calls " + operation.kind().id() + " on " + operation.path());
        }
    }

    /** Returns the operations since the last call, such as {@code calls rename on snapshot.#.tmp}. */
    public synchronized List<String> take() {
        List<String> taken = operations.stream()
                .map(text -> NUMBERS.matcher(text).replaceAll("#"))
                .toList();
        operations.clear();
        return taken;
    }
}
