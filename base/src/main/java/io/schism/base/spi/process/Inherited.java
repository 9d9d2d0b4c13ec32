package io.schism.base.spi.process;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Short values that a process hands down to the Schism processes that it starts, as a campaign does. Thread-safe. */
public final class Inherited {
    private static final String PREFIX = "SCHISM_INHERITED_";
    private static final Map<String, String> OWN = new ConcurrentHashMap<>();

    private Inherited() {}

    /** Hands down a value under a name that consists of letters, digits and underscores. */
    public static void put(String name, String value) {
        OWN.put(PREFIX + name, value);
    }

    /** Returns the value that this process, or else one of its ancestors, has put under a name. */
    public static Optional<String> find(String name) {
        return Optional.ofNullable(OWN.getOrDefault(PREFIX + name, System.getenv(PREFIX + name)));
    }

    /** Returns the environment variables to add to those of a child. */
    public static Map<String, String> forChild() {
        return Map.copyOf(OWN);
    }
}
