package io.schism.core.spi.recording;

import io.schism.api.spi.event.EventStream;
import io.schism.checkers.Unchecked;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.spi.engine.Segments;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Announcement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps the segments that are not checked yet or that a report may show, and prefers deferred ones. Thread-safe. */
final class SegmentRetention implements Segments.Retention {
    private final EventStream events;
    private final RunDirectory directory;
    /** The violations that the checkers currently report, by checker. */
    private final Map<String, Announcement> violations = new ConcurrentHashMap<>();

    private final AtomicLong checked = new AtomicLong();
    private volatile List<Unchecked.Range> deferred = List.of();

    SegmentRetention(EventStream events, RunDirectory directory) {
        this.events = events;
        this.directory = directory;
        events.subscribeDirect(
                InterimVerdict.Changed.class, event -> announce(event.verdict().violated()));
    }

    /** Records that the operations before an index have been checked. */
    void checkedUpTo(long index) {
        checked.lazySet(index);
    }

    /** Sets the operations that a checker will read again at the end. */
    void defer(List<Unchecked.Range> ranges) {
        deferred = ranges;
    }

    /** Stores which checkers report a violation, because a killed run may no longer have the history to show it. */
    private void announce(List<String> checkers) {
        boolean changed = violations.keySet().retainAll(checkers);
        for (String checker : checkers) {
            changed |=
                    violations.putIfAbsent(checker, new Announcement(checker, events.nanos(), checked.get())) == null;
        }
        if (changed) {
            try {
                directory.writeAnnouncements(
                        checkers.stream().distinct().map(violations::get).toList());
            } catch (RunStoreException e) {
                events.note(String.valueOf(e.getMessage()));
            }
        }
    }

    @Override
    public boolean needs(long from, long to) {
        long margin = 2L * Excerpt.LEAD;
        return to > checked.get() - margin
                || violations.values().stream()
                        .map(Announcement::index)
                        .anyMatch(index -> from <= index + margin && to > index - margin);
    }

    @Override
    public boolean wants(long from, long to) {
        return deferred.stream().anyMatch(range -> range.overlaps(from, to));
    }
}
