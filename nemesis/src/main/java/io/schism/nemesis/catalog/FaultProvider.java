package io.schism.nemesis.catalog;

import io.schism.nemesis.family.FaultFamily;
import java.util.List;

/**
 * Brings faults of your own. Name the class in a file {@code META-INF/services/io.schism.nemesis.catalog.FaultProvider}, on the class path or in what
 * {@code ./schism --plugin} names. It must be public, with a constructor without arguments; it may be made more than once.
 */
public interface FaultProvider {
    /** The families, under names that no other family has. */
    List<FaultFamily> families();
}
