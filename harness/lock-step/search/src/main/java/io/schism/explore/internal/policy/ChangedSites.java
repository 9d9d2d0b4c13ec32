package io.schism.explore.internal.policy;

import io.schism.lockstep.spi.change.SourceFunction;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Relates the sites at which threads can be parked to the methods of a change, by their names. Thread-safe. */
final class ChangedSites {
    /** Captures the top-level class, the method around any lambda, and the operation. */
    private static final Pattern SITE = Pattern.compile("([^$.]+)[^:]*\\.(?:lambda\\$)?([^.:]+):([^#]+).*");

    private final Set<SourceFunction> changed;
    private final Map<String, Relation> relations = new ConcurrentHashMap<>();

    enum Relation {
        /** The site is in a changed method. */
        INSIDE,
        /** The site precedes the call of a changed method, or of another one with its name. */
        CALL,
        NONE
    }

    ChangedSites(Set<SourceFunction> changed) {
        this.changed = Set.copyOf(changed);
    }

    Relation relationOf(String site) {
        return relations.computeIfAbsent(site, this::relate);
    }

    private Relation relate(String site) {
        Matcher parts = SITE.matcher(site);
        if (!parts.matches()) {
            return Relation.NONE;
        } else if (changed.stream()
                .anyMatch(method -> method.name().equals(parts.group(2)) && isIn(parts.group(1), method))) {
            return Relation.INSIDE;
        }
        return changed.stream().anyMatch(method -> method.name().equals(parts.group(3)))
                ? Relation.CALL
                : Relation.NONE;
    }

    /** A top-level class is named like its file. */
    private static boolean isIn(String owner, SourceFunction method) {
        return ("/" + method.file()).endsWith("/" + owner);
    }
}
