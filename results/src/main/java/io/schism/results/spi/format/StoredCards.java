package io.schism.results.spi.format;

import java.util.List;

/** The content of {@code cards.json}. */
public record StoredCards(List<Card> cards) {
    public static final StoredFormat<StoredCards> FORMAT = StoredFormat.of(StoredCards.class);

    /** What every output shows of the failures with one id. */
    public record Card(
            String id,
            String violation,
            List<String> events,
            String consequences,
            String build,
            String report,
            String command) {}
}
