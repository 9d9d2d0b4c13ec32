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
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes {@code roles.jsonl}, which has one line per role change, in the order observed. It ends with the
 * number of snapshots that each node installed, if the node's log reports it.
 */
public final class RoleLog implements AutoCloseable {
    record Line(
            long time,
            String node,
            @Nullable Role role,
            long term,
            @Nullable Long snapshots) {}

    static final RunLines<Line> LINES = RunLines.ofRun(RoleLine.FORMAT.as(
            it -> new Line(
                    it.time(),
                    it.node(),
                    it.role() == null ? null : constant(Role.class, it.role()),
                    it.term(),
                    it.snapshots()),
            it -> new RoleLine(
                    it.time, null, it.node, it.role == null ? null : nameOf(it.role), it.term, it.snapshots)));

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
        lines.append(LINES.line(new Line(time, node, role, term, null)));
    }

    /** Appends the number of snapshots that a node installed during the run. */
    public void snapshots(String node, long time, long installed) {
        lines.append(LINES.line(new Line(time, node, null, 0, installed)));
    }

    @Override
    public void close() {
        lines.close();
    }

    /** Returns the role changes in chronological order, skipping truncated lines; empty if the file is missing. */
    public static List<RoleChange> read(Path file) {
        return LINES.read(file).stream()
                .filter(line -> line.snapshots == null)
                .map(line -> new RoleChange(line.node, line.time, line.time, line.role, line.term))
                .sorted(Comparator.comparingLong(RoleChange::time))
                .toList();
    }

    /** Returns the total number of installed snapshots, or null if it was not recorded. */
    static @Nullable Long snapshots(Path file) {
        return LINES.read(file).stream()
                .map(Line::snapshots)
                .filter(Objects::nonNull)
                .reduce(Long::sum)
                .orElse(null);
    }
}
