package io.schism.api.spi.system;

import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import java.util.Set;

/** A {@link DatabaseProvider} that describes its system for the generated reference, in Markdown. */
public interface Documented {
    /** Returns a description of one or two sentences. */
    String summary();

    /** Returns further sections, such as the supported versions and their differences. Empty by default. */
    default String notes() {
        return "";
    }

    /**
     * Returns the {@linkplain Database#capabilities capabilities} under default settings, even if the system is not
     * installed.
     */
    Set<Class<?>> defaultCapabilities();
}
