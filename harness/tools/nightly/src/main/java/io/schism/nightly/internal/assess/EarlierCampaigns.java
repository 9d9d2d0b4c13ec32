package io.schism.nightly.internal.assess;

import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Decision;
import io.schism.results.spi.verdict.Failure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The runs of all campaigns before a given one, read once. Immutable.
 *
 * @param campaigns the campaigns, oldest first
 * @param warnings one line for each campaign that cannot be read. It may have had failures that are still open,
 *     so a later campaign cannot pass.
 */
public record EarlierCampaigns(List<Campaign> campaigns, List<String> warnings) {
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
        warnings = List.copyOf(warnings);
    }

    public EarlierCampaigns(List<Campaign> campaigns) {
        this(campaigns, List.of());
    }

    /** Reads all earlier campaigns in the same runs directory. */
    public static EarlierCampaigns before(CampaignDirectory campaign) {
        List<Campaign> campaigns = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (CampaignDirectory earlier : campaign.earlier()) {
            try {
                campaigns.add(new Campaign(earlier.name(), earlier.runs()));
            } catch (RunStoreException e) {
                warnings.add("the failures of the earlier campaign " + earlier.name() + " are unknown ("
                        + e.getMessage() + ")");
            }
        }
        Collections.reverse(campaigns);
        return new EarlierCampaigns(campaigns, warnings);
    }

    /** Returns all runs, oldest first. */
    public List<CampaignRun> runs() {
        return campaigns.stream().flatMap(campaign -> campaign.runs().stream()).toList();
    }

    /**
     * Returns the latest run with each kind of failure, newest first. Omits the kinds that the gate accepts, and those
     * that a rerun on another build has since lacked.
     */
    public List<CampaignRun> unresolvedFailures(Gate gate) {
        List<CampaignRun> newest =
                new ArrayList<>(new LinkedHashSet<>(unresolved(runs(), gate).values()));
        Collections.reverse(newest);
        return newest;
    }

    /** Maps the target and the id of each unresolved failure to the latest run that had it. */
    private static Map<List<String>, CampaignRun> unresolved(List<CampaignRun> runs, Gate gate) {
        Map<List<String>, CampaignRun> open = new LinkedHashMap<>();
        for (CampaignRun run : runs) {
            if (ranToEnd(run)) {
                open.values().removeIf(failed -> repeats(run, failed));
            }
            for (Decision decision : gate.decide(run)) {
                if (!decision.passes() && !run.canary()) {
                    open.remove(List.of(run.target(), decision.id()));
                    open.put(List.of(run.target(), decision.id()), run);
                }
            }
        }
        return open;
    }

    /**
     * A failure of an earlier campaign that a repeat of its run on another build did not have.
     *
     * @param failure its guarantee and target
     * @param lastBad the last build that had it
     * @param firstGood the build of that repeat
     */
    public record Fixed(String id, String failure, String lastBad, String firstGood) {
        public String describe() {
            return id + "  " + failure + ": not seen in one repeat of its run on " + firstGood + "; last bad build "
                    + lastBad;
        }
    }

    /**
     * Returns the failures that were unresolved before these runs, and that these runs have repeated without finding.
     */
    List<Fixed> fixedBy(List<CampaignRun> later, Gate gate) {
        List<Fixed> fixed = new ArrayList<>();
        unresolved(runs(), gate).forEach((key, failed) -> {
            String id = key.get(1);
            Failure failure = failed.failures().stream()
                    .filter(each -> Fingerprint.of(failed.target(), each).equals(id))
                    .findFirst()
                    .orElseThrow();
            later.stream()
                    .filter(run -> ranToEnd(run) && !run.build().isEmpty() && repeats(run, failed))
                    .filter(run -> later.stream()
                            .noneMatch(other -> other.fingerprints().contains(id)))
                    .findFirst()
                    .ifPresent(run -> fixed.add(new Fixed(
                            id, Fingerprint.describe(failed.target(), failure), failed.build(), run.build())));
        });
        return fixed;
    }

    /**
     * Names the first build that had a failure since it was last fixed, and the last one before it that passed a
     * workload in which the failure has occurred. Empty if the builds are unknown.
     *
     * @param later the runs of the current campaign
     * @param named the build that the reader has just been told of
     */
    String describeBuilds(String id, List<CampaignRun> later, String named) {
        List<CampaignRun> all = Stream.concat(runs().stream(), later.stream())
                .filter(run -> !run.build().isEmpty())
                .toList();
        List<CampaignRun> failing =
                all.stream().filter(run -> run.fingerprints().contains(id)).toList();
        String firstBad = "";
        String lastGood = "";
        for (CampaignRun run : all) {
            boolean open = !firstBad.isEmpty();
            if (failing.contains(run)) {
                firstBad = open ? firstBad : run.build();
            } else if (ranToEnd(run)
                    && failing.stream().noneMatch(failed -> failed.build().equals(run.build()))
                    && failing.stream().anyMatch(failed -> open ? repeats(run, failed) : sameWorkload(run, failed))) {
                lastGood = run.build();
                firstBad = "";
            }
        }
        return firstBad.isEmpty()
                ? ""
                : (firstBad.equals(named) ? "the first bad one" : "first bad " + firstBad)
                        + (lastGood.isEmpty() ? "" : "; last good " + lastGood);
    }

    /** A run that another violation has ended says nothing about the failures that it lacks. */
    private static boolean ranToEnd(CampaignRun run) {
        return !run.inconclusive() && !run.execution().failedFast();
    }

    private static boolean sameWorkload(CampaignRun run, CampaignRun other) {
        return Fingerprint.series(run.target()).equals(Fingerprint.series(other.target()))
                && run.workload().equals(other.workload());
    }

    /** A pass on the same build is chance, and resolves nothing. */
    private static boolean repeats(CampaignRun run, CampaignRun earlier) {
        return sameWorkload(run, earlier)
                && (run.build().isEmpty() || !run.build().equals(earlier.build()))
                && run.request().faults().equals(earlier.request().faults())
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
