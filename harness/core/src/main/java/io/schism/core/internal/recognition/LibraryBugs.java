package io.schism.core.internal.recognition;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.tap.WireProtocol;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.BugMatch;
import io.schism.results.spi.spec.KnownBug;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * The known bugs that a product may inherit from its Raft library. The messages show neither the library's version nor
 * its settings, so only violations of Raft's rules are matched, by what the trace shows about them. A product never
 * counts as an unmodified release, so such a violation is named but still fails the run.
 */
public final class LibraryBugs {
    /** A stale read index still breaks {@link RaftRule#READ_INDEX_CURRENT}, and a stale read the history. */
    private static final KnownBug LEASE = KnownBug.fromMap(Map.of(
            "id",
            "possible-leader-lease",
            "documented",
            true,
            "replaces-rule",
            true,
            "reason",
            "The product may use a leader lease instead of the heartbeats that confirm a read index",
            "match",
            List.of(Map.of("anomaly", RaftRule.READ_INDEX_CONFIRMED.id()))));

    private LibraryBugs() {}

    /** Returns the bugs of the library that a run's {@code versions} name, as if the product listed them. */
    static Stream<KnownBug> of(DatabaseProvider product, Map<String, String> versions) {
        String library = versions.get(RunInfo.RAFT_LIBRARY);
        if (library == null) {
            return Stream.empty();
        }
        Stream<KnownBug> listed = KnownBugs.listedFor(library, product).stream()
                .filter(bug -> !bug.documented())
                .flatMap(bug -> inAnyBuild(bug).stream());
        return Stream.concat(omitsLeaseReads(library) ? Stream.empty() : Stream.of(LEASE), listed)
                .map(bug -> bug.with("system", product.name()).with("builtin", true));
    }

    private static boolean omitsLeaseReads(String library) {
        return ServiceLoader.load(WireProtocol.class, LibraryBugs.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .anyMatch(protocol -> protocol.id().equals(library) && protocol.omitsLeaseReads());
    }

    private static Optional<KnownBug> inAnyBuild(KnownBug bug) {
        Map<String, Object> entry = bug.toMap();
        List<Map<?, ?>> matches = new ArrayList<>();
        for (int i = 0; i < bug.matches().size(); i++) {
            if (isBrokenRule(bug.matches().get(i)) && entry.get("match") instanceof List<?> all) {
                Map<?, ?> match = new LinkedHashMap<>((Map<?, ?>) all.get(i));
                match.remove("settings");
                matches.add(match);
            }
        }
        entry.keySet().removeAll(List.of("settings", "versions", "fixed", "workaround"));
        entry.put("match", matches);
        return matches.isEmpty() ? Optional.empty() : Optional.of(KnownBug.fromMap(entry));
    }

    private static boolean isBrokenRule(BugMatch match) {
        return !match.needsRun()
                && Stream.of(RaftRule.values()).anyMatch(rule -> match.anomaly().matches(rule.id()));
    }
}
