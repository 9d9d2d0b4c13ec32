package io.schism.explore.internal.run;

import io.schism.base.spi.text.Formats;
import io.schism.explore.internal.search.SearchTotals;
import java.util.function.Consumer;

/** What a search is doing, and whether it may go on. Thread-safe. */
final class SearchProgress {
    private final Consumer<String> messages;
    private final SearchTotals totals = new SearchTotals();
    private volatile boolean stopped;
    private volatile String phase = "starting";

    SearchProgress(Consumer<String> messages) {
        this.messages = messages;
    }

    SearchTotals totals() {
        return totals;
    }

    void log(String message) {
        messages.accept(message);
    }

    void enter(String nextPhase) {
        phase = nextPhase;
    }

    void stop() {
        stopped = true;
    }

    boolean stopped() {
        return stopped;
    }

    String describe() {
        return phase + ": " + Formats.count(totals.episodes(), "episode") + ", " + Formats.count(totals.steps(), "step")
                + ", " + Formats.count(totals.elections(), "election");
    }
}
