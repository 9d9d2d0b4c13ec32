package io.schism.results.spi.store;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.comparison.ChangeReport;
import io.schism.results.spi.comparison.ReferenceComparison;
import io.schism.results.spi.format.StoredCards;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredInterim;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.verdict.Announcement;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A JSON file of a run directory, as the value that the program uses. Immutable.
 *
 * @param <T> that value
 */
public final class RunFile<T> {
    /** The old and the undecided failures of a search. */
    public static final RunFile<ReferenceComparison> COMPARISON =
            new RunFile<>(ReferenceComparison.FILE, ComparisonFormats.COMPARISON);

    /** What a search has learned about a change. */
    public static final RunFile<ChangeReport> CHANGE = new RunFile<>(ChangeReport.FILE, ComparisonFormats.CHANGE);

    static final RunFile<InfoFile> INFO = new RunFile<>("run.json", InfoFile.FORMAT);
    static final RunFile<StoredVerdict> VERDICT = new RunFile<>("verdict.json", StoredVerdict.FORMAT);
    static final RunFile<List<Failure.Card>> CARDS = new RunFile<>(
            "cards.json",
            StoredCards.FORMAT.as(
                    stored -> stored.cards().stream().map(VerdictFormats::read).toList(),
                    cards -> new StoredCards(
                            cards.stream().map(VerdictFormats::stored).toList())));
    static final RunFile<List<Announcement>> INTERIM = new RunFile<>(
            RunDirectory.INTERIM,
            StoredInterim.FORMAT.as(
                    stored -> stored.violations().stream()
                            .map(it -> new Announcement(it.checker(), it.time(), it.index()))
                            .toList(),
                    all -> new StoredInterim(all.stream()
                            .map(it -> new StoredInterim.Reported(it.checker(), it.time(), it.index()))
                            .toList())));

    /** Scripts may rely on these keys coming first in a file that has them. */
    private static final List<String> LEADING_KEYS = List.of("verdict", "reason", "status");

    private final String name;
    private final StoredFormat<T> format;

    private RunFile(String name, StoredFormat<T> format) {
        this.name = name;
        this.format = format;
    }

    /** Returns the path of this file in a run directory. */
    public Path in(Path run) {
        return run.resolve(name);
    }

    /**
     * Reads this file of a run; empty if it does not exist.
     *
     * @throws RunStoreException if it is unreadable, damaged or too new
     */
    public Optional<T> read(Path run) {
        return StoredJson.readFile(in(run), format);
    }

    /**
     * Writes or replaces this file of a run atomically.
     *
     * @throws RunStoreException if that fails
     */
    public void write(Path run, T value) {
        ObjectNode content = format.write(value);
        ObjectNode ordered = content.objectNode();
        LEADING_KEYS.stream().filter(content::has).forEach(ordered::putNull);
        AtomicFile.write(in(run), Json.indented(ordered.setAll(content)) + "\n");
    }
}
