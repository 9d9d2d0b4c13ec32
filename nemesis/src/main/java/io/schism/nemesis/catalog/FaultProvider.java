package io.schism.nemesis.catalog;

import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.family.FaultFamily;
import java.net.URL;
import java.util.List;

/**
 * Service provider interface for custom faults. List the implementing class in
 * {@code META-INF/services/io.schism.nemesis.catalog.FaultProvider}, on the class path or in a plugin passed to
 * {@code ./schism --plugin}. The class must be public and have a no-argument constructor. It may be instantiated more
 * than once.
 */
public interface FaultProvider {
    /** Returns the provided fault families. Their names must differ from those of all other families. */
    List<FaultFamily> families();

    /** Returns the provided events, which plans can use as triggers. Their names must be unique. None by default. */
    default List<EventSource> eventSources() {
        return List.of();
    }

    /**
     * Returns files in the format of {@code --scenarios}, which targeted runs add to the built-in ones. None by
     * default.
     */
    default List<URL> scenarios() {
        return List.of();
    }
}
