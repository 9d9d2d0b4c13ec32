package io.schism.results.campaign;

import io.schism.checkers.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
     * @param day the day on which it began
     * @param runs its runs, oldest first
     */
    public record Campaign(String day, List<CampaignRun> runs) {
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
        campaign.earlier().forEach(earlier -> campaigns.add(new Campaign(earlier.day(), earlier.runs())));
        Collections.reverse(campaigns);
        return new EarlierCampaigns(campaigns);
    }

    /** Returns all runs, oldest first. */
    public List<CampaignRun> runs() {
        return campaigns.stream().flatMap(campaign -> campaign.runs().stream()).toList();
    }

    /** Returns one failing run per failure kind, newest first. Omits kinds for which a rerun has since passed. */
    public List<CampaignRun> unresolvedFailures() {
        Map<String, CampaignRun> open = new LinkedHashMap<>();
        Map<List<String>, String> kinds = new HashMap<>();
        for (CampaignRun run : runs()) {
            if (run.hasFailure()) {
                kinds.put(run.arguments(), run.kind());
                open.remove(run.kind());
                open.put(run.kind(), run);
            } else if (run.verdict() == Verdict.VALID) {
                open.remove(kinds.getOrDefault(run.arguments(), ""));
            }
        }
        List<CampaignRun> newest = new ArrayList<>(open.values());
        Collections.reverse(newest);
        return newest;
    }

    /** Maps each failure kind to the day of the first campaign that found it. */
    Map<String, String> firstSeen() {
        Map<String, String> first = new LinkedHashMap<>();
        campaigns.forEach(campaign -> campaign.runs().stream()
                .filter(CampaignRun::hasFailure)
                .forEach(run -> first.putIfAbsent(run.kind(), campaign.day())));
        return first;
    }
}
