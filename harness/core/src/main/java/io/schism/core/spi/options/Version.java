package io.schism.core.spi.options;

import java.util.Objects;

/** Versions of Schism and of this machine, for {@code run.json}. */
public final class Version {
    private static final String UNBUILT = "development";

    private Version() {}

    /** Returns the version of Schism, or {@code development} when not running from a jar. */
    public static String ofSchism() {
        return Objects.requireNonNullElse(Version.class.getPackage().getImplementationVersion(), UNBUILT);
    }

    /** Returns the operating system, architecture, processor count and Java version. */
    public static String ofMachine() {
        Runtime runtime = Runtime.getRuntime();
        return System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                + System.getProperty("os.arch") + ", " + runtime.availableProcessors() + " processors, Java "
                + System.getProperty("java.version");
    }
}
