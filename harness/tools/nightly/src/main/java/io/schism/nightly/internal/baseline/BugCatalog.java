package io.schism.nightly.internal.baseline;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.system.Settings;
import io.schism.core.spi.plugin.Plugins;
import io.schism.results.spi.spec.KnownBug;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The known bugs of all systems. Immutable. */
public final class BugCatalog {
    private final Plugins plugins;
    private final List<KnownBug> all;

    private BugCatalog(Plugins plugins) {
        this.plugins = plugins;
        this.all = plugins.systems().stream()
                .filter(system -> KnownBugs.of(system).sharedList().isEmpty())
                .flatMap(system -> KnownBugs.listedBy(system).stream())
                .toList();
    }

    /** Returns the catalog of the systems in a registry. */
    public static BugCatalog of(Plugins plugins) {
        return new BugCatalog(plugins);
    }

    /**
     * Returns the baseline that ships with Schism: the recognizable bugs that occur with a system's default settings.
     * Those that need a risky setting or workload are left out, so that turning on such a setting fails the campaign.
     */
    public List<KnownBug> baseline() {
        return recognizable().stream()
                .filter(bug ->
                        bug.appliesTo(Settings.of(plugins.system(bug.system()).parameters(), Map.of())
                                .all()))
                .toList();
    }

    /** Returns all bugs, in listing order. */
    public List<KnownBug> all() {
        return all;
    }

    /** Returns the bugs to which a violation can be attributed. */
    public List<KnownBug> recognizable() {
        return all.stream().filter(bug -> !bug.matches().isEmpty()).toList();
    }

    /** Returns the bug with this id. */
    public Optional<KnownBug> find(String id) {
        return all.stream().filter(bug -> bug.id().equals(id)).findFirst();
    }
}
