package io.schism.nightly.internal.assess;

import io.schism.base.spi.file.Sha256;
import io.schism.checkers.Anomaly;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.core.spi.verdict.StatusRule;
import io.schism.nightly.internal.format.RunsIndex;
import io.schism.nightly.internal.store.CampaignContents;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.IndexFile;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reduces the runs of one campaign to {@link IndexedRun}s, and keeps those in its index. */
public final class CampaignIndex {
    /** A baseline changes only the status of a decision, so any gate shows which decisions a run has. */
    private static final Gate ANY_GATE = new Gate(Baseline.EMPTY, LocalDate.EPOCH, 0);

    private static final int DIGITS = 16;

    private final CampaignDirectory campaign;
    private final List<RunsIndex.Subject> subjects = new ArrayList<>();
    private final List<RunsIndex.Kind> kinds = new ArrayList<>();
    private final List<RunsIndex.Precedent> precedents = new ArrayList<>();
    private final List<RunsIndex.IndexedFinding> sightings = new ArrayList<>();

    private CampaignIndex(CampaignDirectory campaign) {
        this.campaign = campaign;
    }

    /**
     * Returns the runs of a campaign, oldest first.
     *
     * @param stores whether to store an index that had to be rebuilt
     * @throws RunStoreException if {@code campaign.jsonl} is unreadable or damaged, or the campaign has lost a record
     */
    public static List<IndexedRun> read(CampaignDirectory campaign, boolean stores) {
        // The stored index also stands for the verification, so it depends on every file which that reads.
        List<String> sources = Stream.concat(CampaignContents.HISTORY.stream(), CampaignContents.STATEMENTS.stream())
                .filter(name -> Files.exists(campaign.path().resolve(name)))
                .toList();
        IndexFile<RunsIndex> file = new IndexFile<>("runs.jsonl", RunsIndex.class, RunsIndex.VERSION, sources);
        return runsIn(file.get(campaign, () -> new CampaignIndex(campaign).index(), stores), campaign);
    }

    /** Reduces runs whose records are at hand. */
    static List<IndexedRun> of(CampaignDirectory campaign, List<CampaignRun> runs) {
        CampaignIndex builder = new CampaignIndex(campaign);
        return runsIn(builder.with(runs.stream().map(run -> builder.row(run, 0)).toList()), campaign);
    }

    private RunsIndex index() {
        // Parsing the records takes nearly all the time, so the verification and the index share one pass.
        List<RunsIndex.Run> rows = new ArrayList<>();
        new CampaignContents(campaign).verify(CampaignContents.HISTORY, () -> readInto(rows));
        if (rows.isEmpty()) {
            var _ = readInto(rows);
        }
        return with(rows);
    }

    private CampaignContents.Held readInto(List<RunsIndex.Run> rows) {
        List<CampaignRun> runs = new ArrayList<>();
        int lines = campaign.forEachRun((run, offset) -> {
            runs.add(run);
            rows.add(row(run, offset));
        });
        return new CampaignContents.Held(lines, runs);
    }

    private RunsIndex with(List<RunsIndex.Run> rows) {
        return new RunsIndex(subjects, kinds, precedents, sightings, rows);
    }

    private RunsIndex.Run row(CampaignRun run, long offset) {
        return new RunsIndex.Run(
                positionIn(
                        subjects,
                        new RunsIndex.Subject(run.target(), run.tested().system(), run.build())),
                run.workload(),
                run.request().faults(),
                run.seed().orElse(null),
                run.plannedTest() && !run.rehearsal(),
                !run.inconclusive(),
                run.execution().failedFast(),
                findings(run, offset));
    }

    private RunsIndex.@Nullable Findings findings(CampaignRun run, long offset) {
        if (!run.hasFailure()
                && run.oldFindings().isEmpty()
                && run.excusedFindings().isEmpty()
                && run.undecidedFindings().isEmpty()) {
            return null;
        }
        Gate.Ruling ruling = ANY_GATE.rule(run);
        List<Finding> decisions = ruling.decisions();
        List<Sighting> all = Sighting.in(campaign.path(), run, ANY_GATE).toList();
        List<Integer> passable = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Sighting sighting = all.get(i);
            int decision = i - run.oldFindings().size();
            if (decision >= 0 && decision < decisions.size()) {
                if (!sighting.finding().lead().exceedsLimit()) {
                    passable.add(positionOf(sighting, decision));
                }
            } else if (sighting.passes()) {
                passable.add(positionOf(sighting, IndexedRun.Seen.ALWAYS_PASSES));
            }
        }
        Instant started = run.started();
        return new RunsIndex.Findings(
                offset,
                started.getEpochSecond(),
                started.getNano(),
                run.trustedDirectory().map(Path::toString).orElse(""),
                positionIn(kinds, kindOf(run, ruling)),
                decisions.stream()
                        .map(decision -> decision.failures().stream()
                                .mapToLong(Failure::count)
                                .sum())
                        .toList(),
                run.execution().verifiedFaults(),
                passable);
    }

    /** The digest covers all that {@link Baseline#decide} reads of the failures, apart from their counts. */
    private static RunsIndex.Kind kindOf(CampaignRun run, Gate.Ruling ruling) {
        Map<String, String> failures = new LinkedHashMap<>();
        for (Failure failure : run.failures()) {
            failures.putIfAbsent(Fingerprint.of(run.target(), failure), Fingerprint.describe(run.target(), failure));
        }
        List<String> traits = Failure.chronological(run.failures()).stream()
                .map(failure -> String.join(
                        "\n",
                        failure.name(),
                        failure.bug(),
                        String.valueOf(failure.cause()),
                        failure.comparison().getClass().getSimpleName(),
                        StatusRule.of(failure.comparison()).id()))
                .toList();
        return new RunsIndex.Kind(
                digest(List.of(run.target(), traits, ruling.undecided())),
                failures,
                ruling.decisions().stream().map(Finding::id).toList());
    }

    private int positionOf(Sighting sighting, int decision) {
        Sighting.Precedent harm = sighting.precedent();
        int precedent = positionIn(
                precedents,
                new RunsIndex.Precedent(
                        harm.system(),
                        harm.otherSettings(),
                        harm.bug(),
                        harm.anomalies().stream().map(Anomaly::id).toList()));
        return positionIn(
                sightings, new RunsIndex.IndexedFinding(gistOf(sighting), precedent, sighting.lasts(), decision));
    }

    /** Returns the digest of a finding's gist. */
    static String gistOf(Sighting sighting) {
        return digest(sighting.gist());
    }

    private static String digest(List<?> values) {
        return Sha256.ofText(values.toString(), DIGITS);
    }

    /** Returns the position of a value in a table, to which it is added if necessary. */
    private static <T> int positionIn(List<T> table, T value) {
        if (!table.contains(value)) {
            table.add(value);
        }
        return table.indexOf(value);
    }

    private static List<IndexedRun> runsIn(RunsIndex index, CampaignDirectory campaign) {
        List<IndexedRun.Subject> subjects = index.subjects().stream()
                .map(each -> new IndexedRun.Subject(each.target(), each.system(), each.build()))
                .toList();
        List<IndexedRun.Kind> kinds = index.kinds().stream()
                .map(each -> new IndexedRun.Kind(each.digest(), each.failures(), each.decisions()))
                .toList();
        List<Sighting.Precedent> precedents = index.precedents().stream()
                .map(each -> new Sighting.Precedent(
                        each.system(),
                        each.otherSettings(),
                        each.bug(),
                        each.anomalies().stream().map(Anomaly::of).toList()))
                .toList();
        List<IndexedRun.Seen> seen = index.sightings().stream()
                .map(each -> new IndexedRun.Seen(
                        each.gist(), precedents.get(each.precedent()), each.lasting(), each.decision()))
                .toList();
        List<IndexedRun> runs = new ArrayList<>(index.runs().size());
        for (RunsIndex.Run run : index.runs()) {
            RunsIndex.Findings found = run.findings();
            runs.add(new IndexedRun(
                    subjects.get(run.subject()),
                    run.workload(),
                    run.faults(),
                    Optional.ofNullable(run.seed()),
                    run.planned(),
                    run.conclusive(),
                    run.failedFast(),
                    found == null
                            ? null
                            : new IndexedRun.Findings(
                                    campaign,
                                    found.offset(),
                                    Instant.ofEpochSecond(found.startedSecond(), found.startedNano()),
                                    found.directory(),
                                    kinds.get(found.kind()),
                                    found.violations(),
                                    found.verifiedFaults(),
                                    found.sightings().stream().map(seen::get).toList())));
        }
        return runs;
    }
}
