package io.schism.cli.spi.console;

import io.schism.checkers.Verdict;

/** The exit codes of all commands. */
public enum ExitCode {
    VALID(0),
    INVALID(1),
    UNKNOWN(2),
    /** The command line was invalid. */
    USAGE(64),
    /** The harness itself failed; this says nothing about the system under test. */
    HARNESS(70);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    /** Returns the process exit status. */
    public int number() {
        return number;
    }

    /** Returns the exit code for a verdict. */
    public static ExitCode of(Verdict verdict) {
        return switch (verdict) {
            case VALID -> VALID;
            case INVALID -> INVALID;
            case UNKNOWN -> UNKNOWN;
        };
    }
}
