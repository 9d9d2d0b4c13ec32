package io.schism.results.spi.result;

import io.schism.results.spi.run.RunInfo;

/**
 * What was tested. Immutable.
 *
 * @param name the name that enters the ids of failures, such as {@code ratis 3.3.0 read=stale, local}; never parsed
 * @param system the value of {@code --system}
 * @param software the name and the version of the build, for people
 */
public record TestTarget(String name, String system, String software, boolean inLockStep) {
    /** The target of a finding whose run names it elsewhere. */
    public static final TestTarget NONE = new TestTarget("", "", "", false);

    /** Returns the target of a run. */
    public static TestTarget of(String name, RunInfo run) {
        return new TestTarget(name, run.system(), run.software(), run.inLockStep());
    }

    /** Returns the target of a history, of which only the name of its file is known. */
    public static TestTarget ofHistory(String file) {
        return new TestTarget(file, "", file, false);
    }
}
