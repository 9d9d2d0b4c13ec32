package io.schism.nightly.internal.assess;

import io.schism.nightly.internal.assess.IndexedRun.Findings;
import io.schism.nightly.internal.assess.IndexedRun.Seen;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.result.Finding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The failures of earlier campaigns under one gate. It reads the whole record of one run of each {@linkplain
 * IndexedRun.Kind kind} for the gate to decide on, and of those that a report shows. Thread-safe.
 */
public final class EarlierFailures {
    private final Gate gate;
    private final List<FailedRun> failed = new ArrayList<>();

    /** The latest run with each unresolved failure, by its target and id. */
    private final Map<List<String>, IndexedRun> unresolved = new LinkedHashMap<>();

    /** The latest finding of each gist that passes, in each build. */
    private final Map<GistInBuild, Latest> latest = new LinkedHashMap<>();

    private final Set<Sighting.Precedent> precedents = new HashSet<>();
    private final Map<Set<List<String>>, List<Sighting>> lastingByBuilds = new ConcurrentHashMap<>();
    private final Map<GistInBuild, Optional<Sighting>> loaded = new ConcurrentHashMap<>();

    /**
     * A run that has found anything.
     *
     * @param directory its {@linkplain CampaignRun#trustedDirectory trusted directory}, or an empty string
     */
    public record FailedRun(CampaignDirectory campaign, String directory, Gate.Ruling ruling) {}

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

    private record GistInBuild(String gist, String build) {}

    private record Latest(IndexedRun.Subject subject, Findings findings, Seen seen) {}

    EarlierFailures(List<IndexedRun> runs, Gate gate) {
        this.gate = gate;
        Map<List<Object>, Gate.Ruling> rulings = new HashMap<>();
        Set<Optional<Long>> failedSeeds = new HashSet<>();
        for (IndexedRun run : runs) {
            if (run.ranToEnd() && failedSeeds.contains(run.seed())) {
                unresolved.values().removeIf(run::repeats);
            }
            Findings findings = run.findings();
            Gate.Ruling ruling = findings == null
                    ? null
                    : rulings.computeIfAbsent(
                            caseOf(run, findings),
                            any -> findings.load().map(gate::rule).orElse(null));
            if (findings == null || ruling == null) {
                continue;
            }
            failed.add(new FailedRun(findings.campaign(), findings.directory(), ruling));
            for (Finding decision : ruling.decisions()) {
                if (!decision.passes()) {
                    unresolved.remove(List.of(run.target(), decision.id()));
                    unresolved.put(List.of(run.target(), decision.id()), run);
                    failedSeeds.add(run.seed());
                }
            }
            for (Seen seen : findings.sightings()) {
                // A regression or an undecided failure has not reported that the reference does such harm.
                if (seen.decision() == Seen.ALWAYS_PASSES
                        || ruling.decisions().get(seen.decision()).passes()) {
                    latest.merge(
                            new GistInBuild(seen.gist(), run.build()),
                            new Latest(run.subject(), findings, seen),
                            (old, next) -> next.findings.started().isAfter(old.findings.started()) ? next : old);
                }
            }
        }
        latest.values().forEach(each -> precedents.add(each.seen.precedent()));
    }

    /** Returns what a run has in common with those on which the gate decides alike. */
    private List<Object> caseOf(IndexedRun run, Findings findings) {
        List<Object> traits = new ArrayList<>(List.of(findings.kind().digest()));
        List<String> ids = findings.kind().decisions();
        for (int i = 0; i < ids.size(); i++) {
            traits.add(gate.exceededBounds(
                    run.target(),
                    ids.get(i),
                    findings.verifiedFaults(),
                    findings.violations().get(i)));
        }
        return traits;
    }

    /** Returns the runs that have found anything, oldest first. */
    public List<FailedRun> runs() {
        return Collections.unmodifiableList(failed);
    }

    /**
     * Returns the latest run with each kind of failure, newest first. Omits the kinds that the gate accepts, and those
     * that a rerun on another build has since lacked.
     */
    public List<IndexedRun> unresolved() {
        return unresolved.values().stream().distinct().toList().reversed();
    }

    /**
     * Returns the failures that were unresolved before these runs, and that these runs have repeated without finding.
     */
    List<Fixed> fixedBy(List<IndexedRun> later) {
        Set<String> found = new HashSet<>();
        later.forEach(run -> found.addAll(run.failures().keySet()));
        List<Fixed> fixed = new ArrayList<>();
        unresolved.forEach((key, bad) -> {
            String id = key.get(1);
            later.stream()
                    .filter(run -> !found.contains(id)
                            && run.ranToEnd()
                            && !run.build().isEmpty()
                            && run.repeats(bad))
                    .findFirst()
                    .ifPresent(run ->
                            fixed.add(new Fixed(id, bad.failures().getOrDefault(id, id), bad.build(), run.build())));
        });
        return fixed;
    }

    /** Returns whether an earlier campaign has reported this harm. */
    boolean cover(Sighting sighting) {
        return precedents.stream().anyMatch(sighting::repeats);
    }

    /**
     * Returns the latest finding of each gist that passes and {@linkplain Sighting#lasts lasts}.
     *
     * @param builds the targets and builds in which they were seen
     */
    List<Sighting> lastingIn(Set<List<String>> builds) {
        return lastingByBuilds.computeIfAbsent(
                builds,
                any -> latest.entrySet().stream()
                        .filter(each -> each.getValue().seen.lasting()
                                && builds.contains(
                                        List.of(each.getValue().subject.target(), each.getKey().build)))
                        .flatMap(each -> loaded.computeIfAbsent(each.getKey(), key -> load(each.getValue())).stream())
                        .toList());
    }

    private Optional<Sighting> load(Latest indexed) {
        Path campaign = indexed.findings.campaign().path();
        return indexed.findings.load().stream()
                .flatMap(run -> Sighting.in(campaign, run, gate))
                .filter(sighting ->
                        sighting.passes() && CampaignIndex.gistOf(sighting).equals(indexed.seen.gist()))
                .findFirst();
    }
}
