package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexedTextTest {
    private static final long SEED = 1;
    private static final String ALPHABET = "ab\0é\u0161\uFFFD";

    @Test
    void findsWhatStringFinds() {
        Random random = new Random(SEED);
        for (int round = 0; round < 300; round++) {
            String text = text(random, 200);
            IndexedText indexed = new IndexedText(text);
            int start = random.nextInt(text.length() + 1);
            List<String> fragments = Stream.concat(
                            Stream.of(text.substring(start), text.substring(0, start)),
                            Stream.generate(() -> text(random, 7)).limit(20))
                    .toList();
            Fragments prepared = new Fragments(fragments);

            assertThat(fragments.stream().map(indexed::indexOf).toList())
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(fragments.stream().map(text::indexOf).toList());
            assertThat(IntStream.iterate(prepared.nextIn(indexed, 0), i -> i >= 0, i -> prepared.nextIn(indexed, i + 1))
                            .mapToObj(fragments::get)
                            .toList())
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo(fragments.stream().filter(text::contains).toList());
        }
    }

    @Test
    void findsTheEarliestOfSeveralFragments() {
        IndexedText line = new IndexedText("lost leader at term 4");

        assertThat(line.indexOfAny("term", "absent", "leader")).isEqualTo(5);
        assertThat(line.indexOfAny("absent")).isEqualTo(-1);
        assertThat(line.containsAny("absent", "4")).isTrue();
    }

    @Test
    void searchesOnlyTheDerivedText() {
        IndexedText line = new IndexedText("lost leader at term 4");

        assertThat(line.derive("at term 4").indexOfAny("leader", "term")).isEqualTo(3);
        assertThat(line.derive("another text").contains("other")).isTrue();
    }

    private static String text(Random random, int maxLength) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(maxLength + 1), 0, ALPHABET.length()).forEach(i -> text.append(ALPHABET.charAt(i)));
        return text.toString();
    }
}
