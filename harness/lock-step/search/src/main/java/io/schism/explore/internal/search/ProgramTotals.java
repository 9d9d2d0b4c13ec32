package io.schism.explore.internal.search;

import io.schism.base.spi.text.Formats;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.schedule.ApiCall;
import io.schism.lockstep.spi.schedule.StepKind;
import java.util.HashSet;
import java.util.Set;

/** What the {@linkplain ProgramGuide API programs} of a search have exercised. Thread-safe. */
public final class ProgramTotals {
    private final Set<String> methods = new HashSet<>();
    private final Set<String> settings = new HashSet<>();
    private Set<String> offeredSettings = Set.of();
    private int offeredMethods;
    private long programs;
    private long calls;
    private long successes;

    synchronized void offer(int methodCount, Set<String> settingNames) {
        offeredMethods = methodCount;
        offeredSettings = settingNames;
    }

    synchronized void addProgram(Episode program) {
        programs++;
        program.steps().stream()
                .filter(step -> step.kind() == StepKind.CALL)
                .forEach(step -> methods.add(ApiCall.of(step).method()));
        settings.addAll(program.shape().settings().keySet());
        settings.retainAll(offeredSettings);
    }

    /** Counts a drawn call that has had a reply. The calls that set up users or read state back do not count. */
    synchronized void addCall(boolean succeeded) {
        calls++;
        successes += succeeded ? 1 : 0;
    }

    /** Returns a summary for the console, which is empty if no program has ended. */
    public synchronized String describe() {
        return programs == 0
                ? ""
                : Formats.count(programs, "program") + " used " + methods.size() + " of " + offeredMethods
                        + " methods and " + settings.size() + " of " + offeredSettings.size() + " settings; "
                        + 100 * successes / Math.max(1, calls) + "% of " + Formats.count(calls, "drawn call")
                        + " succeeded";
    }
}
