package io.schism.api.spi.admin;

import io.schism.api.system.timeouts.LogEvent.Symptom.Kind;
import io.schism.base.spi.text.Fragments;
import io.schism.base.spi.text.IndexedText;
import io.schism.results.spi.logtext.LogLine.Level;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Classifies a system's log messages by the fragments in a resource. Immutable.
 *
 * <p>A line such as {@code [peer-lost]} names the {@link Kind} of the fragments below it, one per line. A fragment
 * matches if the message contains each of its parts, which {@code " * "} separates; the first match wins. The fragments
 * below {@code [KIND info]} match at every level, and the others only from warnings up. Those below {@code [KIND
 * errors]} occur in the logs of other programs too.
 */
public final class LogVocabulary {
    private record Rule(Kind kind, String scope, List<String> parts) {}

    /** Some of the rules, with the first part of each. */
    private record Rules(List<Rule> rules, Fragments starts) {
        static Rules of(Stream<Rule> selected) {
            List<Rule> rules = selected.toList();
            return new Rules(
                    rules,
                    new Fragments(rules.stream().map(rule -> rule.parts.get(0)).toList()));
        }

        Optional<Kind> firstMatch(IndexedText message) {
            for (int i = starts.nextIn(message, 0); i >= 0; i = starts.nextIn(message, i + 1)) {
                Rule rule = rules.get(i);
                if (rule.parts.size() == 1 || rule.parts.stream().allMatch(message::contains)) {
                    return Optional.of(rule.kind);
                }
            }
            return Optional.empty();
        }
    }

    private final Rules all;
    private final Rules own;
    private final Rules info;

    /** Reads {@code log-messages.txt} from the package of a class. */
    public LogVocabulary(Class<?> owner) {
        List<Rule> rules = new ArrayList<>();
        try (InputStream bytes = Objects.requireNonNull(owner.getResourceAsStream("log-messages.txt"))) {
            String[] section = {};
            for (String line : new String(bytes.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith("[")) {
                    section = line.substring(1).split("[ \\]]", -1);
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    Kind kind = Kind.valueOf(section[0].toUpperCase(Locale.ROOT).replace('-', '_'));
                    rules.add(new Rule(kind, section[1], List.of(line.split(" \\* ", -1))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        all = Rules.of(rules.stream());
        own = Rules.of(rules.stream().filter(rule -> !rule.scope.equals("errors")));
        info = Rules.of(rules.stream().filter(rule -> rule.scope.equals("info")));
    }

    /** Returns whether a message shows that this system wrote it. */
    public boolean isOwn(IndexedText message) {
        return own.firstMatch(message).isPresent();
    }

    /**
     * Returns what a message reports; never empty for a warning or an error.
     *
     * @param level empty if the line does not state it
     */
    public Optional<Kind> classify(IndexedText message, Optional<Level> level) {
        boolean routine =
                level.filter(stated -> stated.compareTo(Level.WARN) < 0).isPresent();
        return (routine ? info : all)
                .firstMatch(message)
                .or(() -> level.filter(any -> !routine)
                        .map(stated -> stated == Level.WARN ? Kind.UNKNOWN_WARNING : Kind.UNKNOWN_ERROR));
    }
}
