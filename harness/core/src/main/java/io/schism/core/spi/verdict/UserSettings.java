package io.schism.core.spi.verdict;

import io.schism.api.spi.system.Settings;
import io.schism.api.spi.system.VariedSettings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.TestDefaults;
import io.schism.nemesis.plan.Parameter;
import io.schism.results.spi.spec.Need;
import io.schism.results.spi.spec.Needs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings of the cluster that the user runs, with which those of a reproducer are compared. They are the user's
 * {@code --set} values over the system's defaults. Immutable.
 */
public final class UserSettings {
    /** The smallest cluster that tolerates a failure, and so the smallest that counts as ordinary. */
    public static final int ORDINARY_VOTERS = 3;

    private final List<Parameter<?>> parameters;
    private final Set<String> chosen;
    private final boolean choseNodes;
    private final Map<String, String> defaults = new HashMap<>();
    private final Map<String, String> upstreamDefaults = new HashMap<>();
    private final Set<String> timeouts;
    private final Set<String> snapshotIntervals;

    /**
     * Creates the settings of a user.
     *
     * @param further the parameters that a reproducer may set besides those of the system
     * @param chosen the names of the user's {@code --set} values, which override those of every reproducer
     * @param choseNodes whether the user has set the number of nodes
     */
    public UserSettings(DatabaseProvider system, List<Parameter<?>> further, Set<String> chosen, boolean choseNodes) {
        this.parameters =
                Stream.concat(system.parameters().stream(), further.stream()).toList();
        this.chosen = Set.copyOf(chosen);
        this.choseNodes = choseNodes;
        parameters.forEach(parameter -> defaults.put(parameter.name(), parameter.canonical(parameter.defaultValue())));
        upstreamDefaults.putAll(VariedSettings.of(system).upstreamDefaults());
        upstreamDefaults.putAll(TestDefaults.of(system).asReleasedSettings());
        timeouts = TestDefaults.of(system)
                .shortTimeoutSettings(Duration.ofSeconds(1))
                .keySet();
        snapshotIntervals = TestDefaults.of(system).frequentSnapshotSettings().keySet();
    }

    /**
     * Returns what a reproducer needs. Short timeouts and frequent snapshots only bring about sooner what happens in
     * any cluster, so they do not count as other settings.
     *
     * @param used the settings that the reproducer has
     */
    public Needs needs(Collection<Need> faults, Map<String, String> used, int voters, boolean shrunk) {
        Map<String, String> differing = differing(used);
        List<Need> all = new ArrayList<>(faults);
        if (differing.keySet().removeAll(snapshotIntervals)) {
            all.add(Need.SNAPSHOT);
        }
        differing.keySet().removeAll(timeouts);
        if (voters < ORDINARY_VOTERS && !choseNodes) {
            differing.put(Needs.NODES, Integer.toString(voters));
        }
        return new Needs(all, differing, shrunk);
    }

    /** Returns those of the settings that change anything, in a new map. */
    public Map<String, String> differing(Map<String, String> used) {
        Map<String, String> differing = Settings.canonical(parameters, used);
        differing.keySet().removeAll(chosen);
        differing.entrySet().removeAll(defaults.entrySet());
        differing.entrySet().removeAll(upstreamDefaults.entrySet());
        return differing;
    }
}
