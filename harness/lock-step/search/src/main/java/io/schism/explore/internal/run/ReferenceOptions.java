package io.schism.explore.internal.run;

import io.schism.lockstep.spi.change.UnifiedDiff;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How a search uses a reference build. Immutable.
 *
 * @param against the reference; by default, the release that the tested build derives from, if it is available
 * @param acceptsOld whether the run passes if the reference has all of its failures too
 * @param sharedSettings the settings that both builds get, which are among those of the {@link LockStepTarget} too
 * @param expectsSame whether a difference in behavior fails the run
 * @param diff the change of the sources, which shows the changed lines of a Go program
 * @param ordinalStep the factor by which a campaign, which has other comparisons too, multiplies their ordinals
 */
public record ReferenceOptions(
        Optional<String> against,
        boolean acceptsOld,
        Map<String, String> sharedSettings,
        boolean expectsSame,
        Optional<UnifiedDiff> diff,
        int ordinalStep) {
    public ReferenceOptions {
        sharedSettings = Map.copyOf(sharedSettings);
    }

    /** Returns the options of a search that shares no settings and allows differences. */
    public static ReferenceOptions of(Optional<String> against, boolean acceptsOld) {
        return new ReferenceOptions(against, acceptsOld, Map.of(), false, Optional.empty(), 1);
    }

    /** Returns those of the tested build's settings that the reference does not get. */
    Map<String, String> unshared(Map<String, String> settings) {
        Map<String, String> own = new TreeMap<>(settings);
        own.entrySet().removeAll(sharedSettings.entrySet());
        return own;
    }

    ReferenceOptions acceptingOld() {
        return new ReferenceOptions(against, true, sharedSettings, expectsSame, diff, ordinalStep);
    }
}
