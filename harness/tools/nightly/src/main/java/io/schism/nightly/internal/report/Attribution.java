package io.schism.nightly.internal.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.schism.checkers.history.FaultPeriod;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.results.ReferenceComparison;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether the reference build has a failure of a run too. Immutable.
 *
 * @param id the fingerprint of a real-time failure, or the anomaly of one in lock-step
 * @param evidence what the result rests on, such as the trials on each build
 * @param finding the failure, if a search in lock-step has continued past it; null if it is a failure of the run
 */
public record Attribution(
        String id,
        Origin origin,
        String evidence,
        @JsonInclude(JsonInclude.Include.NON_NULL) ReferenceComparison.@Nullable Finding finding) {
    /** The results of a comparison. Each overrules those before it. */
    public enum Origin {
        /** The failure has not been tried on the reference yet. It counts as undecided. */
        PENDING,
        /** Too few trials were conclusive, or neither build repeated the failure. */
        UNDECIDED,
        /** Only the tested build has the failure. */
        NEW,
        /** The reference has the failure too. */
        OLD,
        /** No entry may accept the failure, because its reproducer passes, or a regression file expects it to be fixed. */
        LAPSED
    }

    public Attribution {
        Objects.requireNonNull(origin, "origin");
    }

    /** Creates the attribution of a real-time failure. */
    public Attribution(String id, Origin origin, String evidence) {
        this(id, origin, evidence, null);
    }

    /** Returns the attributions of the failures that a search has continued past. */
    public static List<Attribution> of(ReferenceComparison search) {
        return Stream.concat(
                        search.old().stream()
                                .map(found -> new Attribution(
                                        found.anomaly().id(),
                                        Origin.OLD,
                                        search.reference().unchanged()
                                                ? "nothing is changed"
                                                : "the reference has it too",
                                        found)),
                        search.undecided().stream()
                                .map(found -> new Attribution(
                                        found.anomaly().id(),
                                        Origin.UNDECIDED,
                                        "the reference could not follow its steps",
                                        found)))
                .toList();
    }

    public boolean old() {
        return origin == Origin.OLD;
    }

    public boolean undecided() {
        return origin == Origin.PENDING || origin == Origin.UNDECIDED;
    }

    /** Applies each decision about a real-time failure to the other runs that were to be compared for it. */
    static List<CampaignRun> share(List<CampaignRun> runs) {
        return runs.stream()
                .map(run -> run.withAttributions(run.attributions().stream()
                        .map(own -> own.finding == null ? own.overruledBy(runs, run) : own)
                        .toList()))
                .toList();
    }

    private Attribution overruledBy(List<CampaignRun> runs, CampaignRun run) {
        return runs.stream()
                .filter(decided -> decided.target().equals(run.target()))
                .flatMap(decided ->
                        decided.attribution(id).filter(found -> !found.old() || mayExplain(decided, run)).stream())
                .filter(found -> !found.undecided() && found.origin.compareTo(origin) > 0)
                .max(Comparator.comparing(Attribution::origin))
                .orElse(this);
    }

    /**
     * Returns whether the bug behind one run could be behind another. A fingerprint names only the violated guarantee, so
     * a write that the reference loses in a power failure must not excuse one that is lost in a partition.
     */
    private static boolean mayExplain(CampaignRun decided, CampaignRun run) {
        Set<String> suspects = faultFamilies(decided);
        return suspects.isEmpty() || !Collections.disjoint(suspects, faultFamilies(run));
    }

    private static Set<String> faultFamilies(CampaignRun run) {
        return run.verifiedFaults().stream()
                .map(label -> FaultLabel.parse(label).fault())
                .filter(family -> !family.equals(FaultPeriod.Family.LAG.id())) // in the background of most runs
                .collect(Collectors.toSet());
    }
}
