package io.schism.nightly.internal.campaign;

import io.schism.api.bugs.KnownBug;
import io.schism.api.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.Settings;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spec.TestKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The known bugs of all systems. Immutable. */
public final class BugCatalog {
    private final List<KnownBugs> systems;

    private final List<DatabaseProvider> providers;

    private BugCatalog(List<DatabaseProvider> providers) {
        this.providers = providers;
        this.systems = providers.stream().map(KnownBugs::of).toList();
    }

    /** Returns the catalog of the systems in a registry. */
    public static BugCatalog of(Plugins plugins) {
        return new BugCatalog(plugins.systems());
    }

    /**
     * Returns the baseline that ships with Schism: the recognizable bugs that occur with a system's default settings.
     * Those that need a risky setting or workload are left out, so that turning on such a setting fails the campaign.
     */
    public List<Baseline.Entry> baseline() {
        return providers.stream()
                .flatMap(system -> KnownBugs.of(system).recognizableBugs().stream()
                        .filter(bug -> bug.signature()
                                .matchesSettings(Settings.of(system.parameters(), Map.of())
                                        .all()))
                        .map(bug -> new Baseline.Entry(
                                bug.id(),
                                "a known bug of released " + system.name() + "; see docs/reference/bugs.md#" + bug.id(),
                                "",
                                "",
                                true)))
                .toList();
    }

    /** Returns the bugs that can be reproduced, in listing order. */
    public List<KnownBug> all() {
        return systems.stream().flatMap(system -> system.knownBugs().stream()).toList();
    }

    /** Returns the bugs with which a failed run can be labeled. */
    public List<KnownBugs.Recognizable> recognizable() {
        return systems.stream()
                .flatMap(system -> system.recognizableBugs().stream())
                .toList();
    }

    /**
     * Returns the bug with this name.
     *
     * @throws IllegalArgumentException if there is no such bug; the message lists the names
     */
    public KnownBug named(String name) {
        return all().stream()
                .filter(bug -> bug.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no bug " + name + "; add the --plugin that describes it, or choose one of "
                                + all().stream().map(KnownBug::name).collect(Collectors.joining(", "))));
    }

    /**
     * Returns the canary of the first system in the matrix that has one, which also exercises that system's adapter.
     * Falls back to the first installed system that has one.
     */
    Optional<KnownBugs.Canary> canary(Matrix matrix) {
        Stream<KnownBugs.Canary> ofTargets = matrix.targets().stream()
                .flatMap(target -> KnownBugs.of(matrix.plugins().system(target.system())).canary().stream()
                        .map(canary -> target.version()
                                .map(binary -> withBinary(canary, binary))
                                .orElse(canary)));
        return ofTargets
                .findFirst()
                .or(() -> systems.stream()
                        .flatMap(system -> system.canary().stream())
                        .findFirst());
    }

    private static KnownBugs.Canary withBinary(KnownBugs.Canary canary, String binary) {
        return new KnownBugs.Canary(
                canary.description(), canary.workload(), canary.test().with(TestKey.BINARY, binary));
    }
}
