package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EntryTest {
    private final List<Entry> deletions =
            IntStream.range(0, 200).mapToObj(i -> Entry.deletion("k" + i, 7)).toList();

    @Test
    void abbreviatesALargeRevision() {
        assertThat(Entry.events(deletions))
                .startsWith("DELETE k0 and DELETE k1 and ")
                .endsWith(" and DELETE k11 and 188 other events");
    }

    @Test
    void showsTheFirstEventThatDiffers() {
        List<Entry> others = new ArrayList<>(deletions);
        others.remove(150);

        assertThat(Entry.events(deletions, others)).startsWith("DELETE k150 ").endsWith(" and 188 other events");
    }
}
