package io.schism.nightly.internal.format;

import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.RunInfo;
import java.util.Optional;

/**
 * Reads what early builds have stored of a target only as text. A name has the software, and after a comma the
 * environment and other details.
 */
public final class EarlyTargets {
    private EarlyTargets() {}

    /**
     * Returns the target that has a stored name.
     *
     * @param system the system of the stored test, if it names one
     * @param search whether the run was a search
     */
    public static TestTarget read(String name, Optional<String> system, boolean search) {
        String named = system.orElseGet(() -> before(before(name, " "), ","));
        return new TestTarget(name, named, before(name, ", "), search || name.endsWith(RunInfo.LOCK_STEP));
    }

    private static String before(String text, String separator) {
        int end = text.indexOf(separator);
        return end < 0 ? text : text.substring(0, end);
    }

    /** Returns why a target leaves out a fault, given the stored reason; empty if no campaign uses that fault. */
    public static Optional<Cause> cause(String reason) {
        return reason.startsWith("only schism test injects it")
                ? Optional.empty()
                : Optional.of(reason.equals("not selected in nightly.yaml") ? Cause.NOT_REACHED : Cause.TARGET);
    }
}
