package io.schism.harness.commands.console;

import java.io.IOException;

/** The standard output streams and their terminal capabilities. */
public enum Terminal {
    OUT("1"),
    ERR("2");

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
            Process test =
                    new ProcessBuilder("test", "-t", descriptor).inheritIO().start();
            return test.waitFor() == 0;
        } catch (IOException noSuchProgram) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
