package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.store.RunStoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The runs of all campaigns before a given one, read once from their {@linkplain CampaignIndex indexes}. A report is
 * rebuilt after every run, so what does not depend on the current campaign is also computed once. Thread-safe.
 */
public final class EarlierCampaigns {
    public static final EarlierCampaigns NONE = new EarlierCampaigns(List.of(), false);

    private final List<IndexedRun> runs = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, List<String>> sightings = new HashMap<>();
    private final EarlierLists lists = new EarlierLists();
    private final Map<String, BuildHistory> buildsById = new ConcurrentHashMap<>();
    private final Map<Gate, EarlierFailures> failuresByGate = new ConcurrentHashMap<>();

    private EarlierCampaigns(List<CampaignDirectory> newestFirst, boolean stores) {
        for (CampaignDirectory earlier : newestFirst.reversed()) {
            try {
                List<IndexedRun> indexed = CampaignIndex.read(earlier, stores);
                add(earlier.name(), indexed);
                lists.add(earlier, indexed);
            } catch (RunStoreException e) {
                warnings.add(
                        0,
                        "the failures of the earlier campaign " + earlier.name() + " are unknown (" + e.getMessage()
                                + ")");
            }
        }
    }

    private void add(String campaign, List<IndexedRun> added) {
        Set<String> ids = new HashSet<>();
        for (IndexedRun run : added) {
            if (run.findings() != null) {
                ids.addAll(run.failures().keySet());
            }
        }
        ids.forEach(
                id -> sightings.computeIfAbsent(id, any -> new ArrayList<>()).add(campaign));
        runs.addAll(added);
    }

    /** Reads all earlier campaigns in the same runs directory, and stores the indexes that it has to rebuild. */
    public static EarlierCampaigns before(CampaignDirectory campaign) {
        return new EarlierCampaigns(campaign.earlier(), true);
    }

    /** Like {@link #before}, but writes nothing. */
    public static EarlierCampaigns previewBefore(CampaignDirectory campaign) {
        return new EarlierCampaigns(campaign.earlier(), false);
    }

    /** Returns all runs, oldest first. */
    public List<IndexedRun> runs() {
        return Collections.unmodifiableList(runs);
    }

    /**
     * Returns one line for each campaign that cannot be read. It may have had failures that are still open, so a later
     * campaign cannot pass.
     */
    public List<String> warnings() {
        return Collections.unmodifiableList(warnings);
    }

    /** Returns their failures, as a gate sees them. */
    public EarlierFailures failures(Gate gate) {
        return failuresByGate.computeIfAbsent(gate, any -> new EarlierFailures(runs, gate));
    }

    /** Returns the records of the latest runs with each combination of failures, by the name of their campaign. */
    public Map<String, List<CampaignRun>> latestFailingRuns() {
        Map<List<Object>, IndexedRun.Findings> latest = new LinkedHashMap<>();
        for (IndexedRun run : runs) {
            IndexedRun.Findings findings = run.findings();
            if (findings != null && !run.failures().isEmpty()) {
                List<Object> combination = List.of(findings.kind().digest(), findings.sightings());
                latest.remove(combination);
                latest.put(combination, findings);
            }
        }
        Map<String, List<CampaignRun>> byCampaign = new LinkedHashMap<>();
        for (IndexedRun.Findings findings : latest.values()) {
            findings.load()
                    .ifPresent(run -> byCampaign
                            .computeIfAbsent(findings.campaign().name(), any -> new ArrayList<>())
                            .add(run));
        }
        return byCampaign;
    }

    /** Returns the names of the campaigns that found a fingerprint, oldest first. */
    List<String> campaignsWith(String id) {
        return sightings.getOrDefault(id, List.of());
    }

    /** Returns whether a system has had a conclusive run. */
    boolean haveTested(String system) {
        return !lists.on(List.of(system)).isEmpty();
    }

    EarlierLists lists() {
        return lists;
    }

    /**
     * Names the first build that had a failure since it was last fixed, and the last one before it that passed a
     * workload in which the failure has occurred. Empty if the builds are unknown.
     *
     * @param later the runs of the current campaign
     * @param named the build that the reader has just been told of
     */
    String describeBuilds(String id, List<IndexedRun> later, String named) {
        return buildsById.computeIfAbsent(id, any -> new BuildHistory(id, runs)).describe(later, named);
    }
}
