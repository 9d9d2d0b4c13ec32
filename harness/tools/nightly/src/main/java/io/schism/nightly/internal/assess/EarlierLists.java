package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.BugWarning;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.NightSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** What earlier campaigns have tested and told the user. Reads their summaries only when asked. Thread-safe. */
final class EarlierLists {
    private final List<Night> newestFirst = new ArrayList<>();
    private final Map<CampaignDirectory, NightSummary> summaries = new ConcurrentHashMap<>();

    /** An earlier campaign, with what its conclusive runs have tested. */
    record Night(CampaignDirectory campaign, Set<IndexedRun.Subject> tested) {
        boolean hasTested(String system) {
            return tested.stream().anyMatch(subject -> subject.system().equals(system));
        }
    }

    /** Adds the next campaign. Only the constructor of {@link EarlierCampaigns} may call this. */
    void add(CampaignDirectory campaign, List<IndexedRun> runs) {
        newestFirst.addFirst(new Night(
                campaign,
                runs.stream()
                        .filter(IndexedRun::conclusive)
                        .map(IndexedRun::subject)
                        .collect(Collectors.toSet())));
    }

    /** Returns the campaigns with a conclusive run on one of some systems, newest first. */
    List<Night> on(List<String> systems) {
        return newestFirst.stream()
                .filter(night -> systems.stream().anyMatch(night::hasTested))
                .toList();
    }

    NightSummary summaryOf(Night night) {
        return summaries.computeIfAbsent(night.campaign, NightSummary::read);
    }

    /**
     * Returns whether an earlier campaign has warned of a known bug, with this harm or a worse one. A campaign that
     * has not kept its list is taken to have had the present one.
     */
    boolean warnedOf(Sighting sighting, List<BugWarning> present) {
        return sighting.explained()
                && on(List.of(sighting.system())).stream()
                        .flatMap(night -> summaryOf(night).knownBugs().orElse(present).stream())
                        .anyMatch(warning -> warning.covers(sighting.finding().bug(), sighting.harm()));
    }
}
