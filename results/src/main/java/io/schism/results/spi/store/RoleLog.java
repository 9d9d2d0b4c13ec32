package io.schism.results.spi.store;

import static io.schism.results.spi.format.StoredFormat.constant;
import static io.schism.results.spi.format.StoredFormat.nameOf;

import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.format.RoleLine;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes {@code roles.jsonl}, which has one line per role change, in the order observed. It ends with the
 * number of snapshots that each node installed, if the node's log reports it.
 */
public final class RoleLog implements AutoCloseable {
    private final JsonLines lines;

    private RoleLog(JsonLines lines) {
        this.lines = lines;
    }

    /** Opens the file for appending, creating it if necessary. */
    public static RoleLog create(Path file) {
        return new RoleLog(new JsonLines(file));
    }

    /** Appends a role change whose exact time is known. The role is null if the node stopped reporting one. */
    public void append(String node, long time, @Nullable Role role, long term) {
        lines.append(RoleLine.FORMAT.members(
                new RoleLine(time, null, node, role == null ? null : nameOf(role), term, null)));
    }

    /** Appends the number of snapshots that a node installed during the run. */
    public void snapshots(String node, long time, long installed) {
        lines.append(RoleLine.FORMAT.members(new RoleLine(time, null, node, null, 0, installed)));
    }

    @Override
    public void close() {
        lines.close();
    }

    /** Returns the role changes in chronological order, skipping truncated lines; empty if the file is missing. */
    public static List<RoleChange> read(Path file) {
        return JsonLines.read(file, RoleLine.FORMAT.reading(RoleLog::change)).stream()
                .flatMap(Optional::stream)
                .sorted(Comparator.comparingLong(RoleChange::time))
                .toList();
    }

    private static Optional<RoleChange> change(RoleLine line) {
        Role role = line.role() == null ? null : constant(Role.class, line.role());
        return line.snapshots() == null
                ? Optional.of(new RoleChange(line.node(), line.time(), line.time(), role, line.term()))
                : Optional.empty();
    }

    /** Returns the total number of installed snapshots, or null if it was not recorded. */
    static @Nullable Long snapshots(Path file) {
        return JsonLines.read(file, RoleLine.FORMAT).stream()
                .map(RoleLine::snapshots)
                .filter(Objects::nonNull)
                .reduce(Long::sum)
                .orElse(null);
    }
}
