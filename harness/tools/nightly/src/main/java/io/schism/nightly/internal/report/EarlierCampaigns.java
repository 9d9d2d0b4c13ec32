package io.schism.nightly.internal.report;

import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;

/**
 * The runs of all campaigns before a given one, read once. Immutable.
 *
 * @param campaigns the campaigns, oldest first
 */
public record EarlierCampaigns(List<Campaign> campaigns) {
    /**
     * One earlier campaign.
     *
     * @param name the name of its directory
     * @param runs its runs, oldest first
     */
    public record Campaign(String name, List<CampaignRun> runs) {
        public Campaign {
            runs = List.copyOf(runs);
        }
    }

    public EarlierCampaigns {
        campaigns = List.copyOf(campaigns);
    }

    /** Reads all earlier campaigns in the same runs directory. */
    public static EarlierCampaigns before(CampaignDirectory campaign) {
        List<Campaign> campaigns = new ArrayList<>();
        campaign.earlier().forEach(earlier -> campaigns.add(new Campaign(earlier.name(), earlier.runs())));
        Collections.reverse(campaigns);
        return new EarlierCampaigns(campaigns);
    }

    /** Returns all runs, oldest first. */
    public List<CampaignRun> runs() {
        return campaigns.stream().flatMap(campaign -> campaign.runs().stream()).toList();
    }

    /**
     * Returns the latest run with each kind of failure, newest first. Omits the kinds that the gate accepts, and those
     * that a rerun has since lacked.
     */
    public List<CampaignRun> unresolvedFailures(Gate gate) {
        Map<List<String>, CampaignRun> open = new LinkedHashMap<>();
        for (CampaignRun run : runs()) {
            if (!run.inconclusive()) {
                open.values().removeIf(failed -> repeats(run, failed));
            }
            for (Baseline.Decision decision : gate.decide(run)) {
                if (!decision.accepted() && !run.canary()) {
                    open.remove(List.of(run.target(), decision.id()));
                    open.put(List.of(run.target(), decision.id()), run);
                }
            }
        }
        List<CampaignRun> newest = new ArrayList<>(new LinkedHashSet<>(open.values()));
        Collections.reverse(newest);
        return newest;
    }

    private static boolean repeats(CampaignRun run, CampaignRun earlier) {
        return run.target().equals(earlier.target())
                && run.workload().equals(earlier.workload())
                && run.faults().equals(earlier.faults())
                && run.seed().equals(earlier.seed());
    }

    /** Maps each {@link Fingerprint} to the names of the campaigns that found it, oldest first. */
    Map<String, List<String>> sightings() {
        Map<String, List<String>> seen = new HashMap<>();
        campaigns.forEach(campaign -> campaign.runs().stream()
                .flatMap(run -> run.fingerprints().stream())
                .distinct()
                .forEach(
                        id -> seen.computeIfAbsent(id, key -> new ArrayList<>()).add(campaign.name())));
        return seen;
    }
}
