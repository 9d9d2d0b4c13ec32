package io.schism.nightly.internal.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.schism.results.ReferenceComparison;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        /** An entry accepts the failure, but the reproducer of that entry passes on the tested build. */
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

    /** Applies a decision about a real-time failure to every run of its target that was to be compared for it. */
    static List<CampaignRun> share(List<CampaignRun> runs) {
        Map<List<String>, Attribution> decided = new HashMap<>();
        for (CampaignRun run : runs) {
            run.attributions().stream()
                    .filter(found -> !found.undecided() && found.finding == null)
                    .forEach(found -> decided.merge(
                            List.of(run.target(), found.id),
                            found,
                            (first, later) -> later.origin.compareTo(first.origin) > 0 ? later : first));
        }
        return runs.stream()
                .map(run -> run.withAttributions(run.attributions().stream()
                        .map(own -> decided.getOrDefault(List.of(run.target(), own.id), own))
                        .toList()))
                .toList();
    }
}
