package io.schism.core.spi.protocol;

import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.RaftChecker;
import io.schism.checkers.spi.raft.RaftTraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Checks and stores the trace of each Raft group of a run. Not thread-safe. */
final class RaftGroups {
    /** Bounds the memory of the checkers. */
    static final int MAX_GROUPS = 64;

    private static final String TOO_MANY = "the groups after the first " + MAX_GROUPS;

    private final Path directory;
    private final AtomicLong budget;
    private final Consumer<RaftEvent> observer;
    private final Consumer<String> notes;
    private final Map<String, Group> groups = new LinkedHashMap<>();
    private boolean tooMany;

    private record Group(RaftChecker checker, StoredTrace trace, Consumer<RaftEvent> events) {}

    /**
     * Creates no files yet.
     *
     * @param budget limits all stored traces together, in bytes before compression
     * @param observer receives the events of the first group, after its checker
     */
    RaftGroups(Path directory, long budget, Consumer<RaftEvent> observer, Consumer<String> notes) {
        this.directory = directory;
        this.budget = new AtomicLong(budget);
        this.observer = observer;
        this.notes = notes;
    }

    /** Returns the receiver of a group's events, or empty if there are too many groups. */
    Optional<Consumer<RaftEvent>> open(String name) {
        if (!groups.containsKey(name) && groups.size() == MAX_GROUPS) {
            tooMany = true;
            return Optional.empty();
        }
        if (!groups.containsKey(name)) {
            RaftChecker checker = new RaftChecker();
            StoredTrace trace = new StoredTrace(
                    directory.resolve(RaftTraceReader.groupFile(groups.size() + 1, name)), budget, notes);
            Consumer<RaftEvent> events = trace.andThen(checker);
            groups.put(name, new Group(checker, trace, groups.isEmpty() ? events.andThen(observer) : events));
        }
        return Optional.ofNullable(groups.get(name)).map(Group::events);
    }

    int count() {
        return groups.size();
    }

    /** Returns what has been checked and found so far, in all groups. */
    ProtocolReport report() {
        Map<String, ProtocolReport> reports = new LinkedHashMap<>();
        groups.forEach((name, group) -> reports.put(name, group.checker().report()));
        ProtocolReport all = ProtocolReport.ofGroups(reports);
        return tooMany ? all.withGap(TOO_MANY) : all;
    }

    /**
     * Closes the files. The trace that the report shows gets the usual name: that of the first group with a broken
     * rule, or else of the given one.
     */
    void close(Optional<String> followed) {
        if (tooMany) {
            // A later check of the files must find this gap too.
            groups.values().iterator().next().trace().accept(new RaftEvent.Gap(0, TOO_MANY));
        }
        groups.values().forEach(group -> group.trace().close());
        Optional<Path> shown = groups.values().stream()
                .filter(group -> !group.checker().report().findings().isEmpty())
                .findFirst()
                .or(() -> followed.map(groups::get))
                .map(group -> group.trace().file())
                .filter(Files::exists);
        Path usual = directory.resolve(RaftTraceReader.COMPRESSED_FILE);
        try {
            if (shown.isPresent() && groups.size() == 1) {
                Files.move(shown.get(), usual);
            } else if (shown.isPresent()) {
                Files.copy(shown.get(), usual);
            }
        } catch (IOException e) {
            notes.accept(usual.getFileName() + " cannot be written: " + e.getMessage());
        }
    }

    /** Deletes the files, so that a trace which lacks messages is never checked again. */
    void discard() {
        groups.values().forEach(group -> group.trace().delete());
    }
}
