package io.schism.explore.internal.run;

import io.schism.base.spi.text.Formats;
import io.schism.explore.internal.search.SearchTotals;
import io.schism.lockstep.spi.engine.pool.Cutoff;
import java.util.function.Consumer;

/** What a search is doing, and whether it may go on. Thread-safe. */
final class SearchProgress {
    private final Consumer<String> messages;
    private final SearchTotals totals = new SearchTotals();
    private volatile boolean stopped;
    private volatile int needed;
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

    /** Returns a cutoff that passes only if the search is stopped. */
    Cutoff running() {
        return new Cutoff(() -> !stopped);
    }

    /** Shows the episodes as a part of those that a verdict needs, until there are enough. */
    void need(int episodes) {
        needed = episodes;
    }

    String describe() {
        long played = totals.episodes();
        String episodes = played < needed
                ? Formats.count(played) + " of at least " + Formats.count(needed, "episode")
                : Formats.count(played, "episode");
        return phase + ": " + episodes + ", " + Formats.count(totals.steps(), "step") + ", "
                + Formats.count(totals.elections(), "election");
    }
}
