package io.schism.api.spi.system;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Source;
import io.schism.base.spi.secret.Secrets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What became of each key of a configuration. An importer records what it knows, and the core then lists every other
 * key as dropped. Only a taken key is shown with its value, and never with a secret. Not thread-safe.
 */
public final class KeyAccount {

    /** What became of a key, or of another part of a configuration. */
    public enum Fate {
        /** It applies as written. */
        TAKEN,
        /** The run has something else that behaves the same. */
        REPLACED,
        /** The run lacks it, and it could change how the cluster fails. It is named beside the verdict. */
        DROPPED,
        /** It has no effect in the user's deployment either, as with a key that the server does not read. */
        IGNORED
    }

    private record Line(Fate fate, String subject, String reason) {}

    private final Set<Line> lines = new LinkedHashSet<>();
    private final Set<String> settled = new LinkedHashSet<>();
    private final List<Source> sources = new ArrayList<>();

    /**
     * Records that a key has become a setting.
     *
     * @param name the name to show with the value, in the server's own spelling
     */
    public void take(Source source, String name, String value) {
        sources.add(source);
        take(source.key(), name, value);
    }

    /** Records that a key applies, although no single setting stands for it. */
    public void take(Assignment key, String name, String value) {
        settled.add(identity(key));
        boolean secret = !Secrets.seal(name, value).equals(value);
        note(Fate.TAKEN, secret ? name : name + "=" + value, "");
    }

    /** Records that the run has an equivalent of a key, such as "the run's own addresses". */
    public void replace(Assignment key, String equivalent) {
        settle(key, Fate.REPLACED, equivalent);
    }

    /** Records that the run lacks a key that could change how the cluster fails. */
    public void drop(Assignment key, String reason) {
        settle(key, Fate.DROPPED, reason);
    }

    /** Records that a key has no effect in the user's deployment either. */
    public void ignore(Assignment key, String reason) {
        settle(key, Fate.IGNORED, reason);
    }

    /** Records the fate of something that is no key, such as "3 members" or "the start script". */
    public void note(Fate fate, String subject, String reason) {
        lines.add(new Line(fate, subject, reason));
    }

    /** Returns the keys that have no fate yet. Keys with the same name and syntax share one. */
    public List<Assignment> unsettled(Collection<Assignment> keys) {
        return keys.stream().filter(key -> !settled.contains(identity(key))).toList();
    }

    /** Adds everything that another account has. */
    public void addAll(KeyAccount other) {
        lines.addAll(other.lines);
        settled.addAll(other.settled);
        sources.addAll(other.sources);
    }

    /** Returns what has a fate, grouped by the reason, which is empty for what was taken. */
    public Map<String, List<String>> byReason(Fate fate) {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        lines.stream()
                .filter(line -> line.fate == fate)
                .forEach(line -> groups.computeIfAbsent(line.reason, _ -> new ArrayList<>())
                        .add(line.subject));
        return groups;
    }

    /** Returns what has a fate, for whatever reason. */
    public List<String> subjects(Fate fate) {
        return byReason(fate).values().stream().flatMap(List::stream).distinct().toList();
    }

    /** Returns the settings that the taken keys have become. */
    public List<Source> sources() {
        return List.copyOf(sources);
    }

    @Override
    public String toString() {
        return lines.toString();
    }

    private void settle(Assignment key, Fate fate, String reason) {
        settled.add(identity(key));
        note(fate, Secrets.maskMessage(key.name()), reason);
    }

    private static String identity(Assignment key) {
        return key.syntax() + " " + key.name();
    }
}
