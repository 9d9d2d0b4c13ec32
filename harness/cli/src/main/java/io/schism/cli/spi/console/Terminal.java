package io.schism.cli.spi.console;

import io.schism.base.spi.process.Subprocess;
import java.io.IOException;
import java.time.Duration;

/** The standard output streams and their terminal capabilities. */
enum Terminal {
    OUT("1"),
    ERR("2");

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String descriptor;

    Terminal(String descriptor) {
        this.descriptor = descriptor;
    }

    /** Returns whether the stream is a terminal and {@code NO_COLOR} (no-color.org) is unset or empty. */
    public boolean supportsColor() {
        String noColor = System.getenv("NO_COLOR");
        return (noColor == null || noColor.isEmpty()) && rewrites();
    }

    /**
     * Returns whether the stream is a terminal that can rewrite a line. {@link System#console} cannot tell this per
     * stream.
     */
    public boolean rewrites() {
        if (System.getenv("TERM") == null || "dumb".equals(System.getenv("TERM"))) {
            return false;
        }
        try {
            return Subprocess.run(TIMEOUT, new ProcessBuilder("test", "-t", descriptor).inheritIO())
                            .exitCode()
                    == 0;
        } catch (IOException unavailable) {
            return false;
        }
    }
}
