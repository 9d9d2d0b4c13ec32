package io.schism.api.spi.admin;

import io.schism.api.system.timeouts.LogEvent.Symptom.Kind;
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

/**
 * Classifies a system's log messages by the fragments in a resource. Immutable.
 *
 * <p>A line such as {@code [peer-lost]} names the {@link Kind} of the fragments below it, one per line. A fragment
 * matches if the message contains each of its parts, which {@code " * "} separates; the first match wins. The fragments
 * below {@code [KIND info]} match at every level, and the others only from warnings up. Those below {@code [KIND
 * errors]} occur in the logs of other programs too.
 */
public final class LogVocabulary {
    private record Rule(Kind kind, String scope, List<String> parts) {
        boolean matches(String message) {
            return message.contains(parts.get(0)) && parts.stream().allMatch(message::contains);
        }
    }

    private final List<Rule> rules = new ArrayList<>();

    /** Reads {@code log-messages.txt} from the package of a class. */
    public LogVocabulary(Class<?> owner) {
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
    }

    /** Returns whether a message shows that this system wrote it. */
    public boolean isOwn(String message) {
        return rules.stream().anyMatch(rule -> !rule.scope.equals("errors") && rule.matches(message));
    }

    /**
     * Returns what a message reports; never empty for a warning or an error.
     *
     * @param level empty if the line does not state it
     */
    public Optional<Kind> classify(String message, Optional<Level> level) {
        boolean routine =
                level.filter(stated -> stated.compareTo(Level.WARN) < 0).isPresent();
        for (Rule rule : rules) {
            if ((!routine || rule.scope.equals("info")) && rule.matches(message)) {
                return Optional.of(rule.kind);
            }
        }
        return level.filter(any -> !routine)
                .map(stated -> stated == Level.WARN ? Kind.UNKNOWN_WARNING : Kind.UNKNOWN_ERROR);
    }
}
