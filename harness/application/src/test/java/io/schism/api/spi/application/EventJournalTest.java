package io.schism.api.spi.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventJournalTest {
    @TempDir
    Path directory;

    private static ReplicaEvent event(long index) {
        return new ReplicaEvent.IndexReached(index - 1, index);
    }

    private static List<ReplicaEvent> events(EventJournal journal, String cursor) {
        return ReplicaEvent.fromJson(journal.after(cursor).events());
    }

    @Test
    void repeatsEventsUntilTheyAreAcknowledged() {
        EventJournal journal = new EventJournal(directory);
        journal.accept(event(1));
        String cursor = journal.after("").cursor();
        assertThat(events(journal, "")).containsExactly(event(1));
        assertThat(events(journal, cursor)).isEmpty();
    }

    @Test
    void keepsUnfetchedEventsAcrossCrashesThatTearLine() throws IOException {
        EventJournal journal = new EventJournal(directory);
        journal.accept(event(1));
        String cursor = journal.after("").cursor();
        journal.accept(event(2));
        Files.writeString(directory.resolve(EventJournal.FILE), "\n12 a-1 [\"rea", StandardOpenOption.APPEND);
        new EventJournal(directory).accept(event(3));
        assertThat(events(new EventJournal(directory), cursor)).containsExactly(event(2), event(3));
    }

    @Test
    void dropsFetchedEventsFromFile() {
        EventJournal journal = new EventJournal(directory);
        journal.accept(new ReplicaEvent.Unrecorded(1, "x".repeat(2_000_000)));
        journal.accept(event(2));
        assertThat(events(journal, journal.after("").cursor())).containsExactly(event(2));
        assertThat(events(new EventJournal(directory), "")).containsExactly(event(2));
    }
}
