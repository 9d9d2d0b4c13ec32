package io.schism.nightly.internal.store;

import io.schism.base.spi.file.Sha256;
import io.schism.base.spi.text.Formats;
import io.schism.nightly.internal.format.EarlyCanaries;
import io.schism.nightly.internal.format.EarlySummary;
import io.schism.nightly.internal.format.ShardFile;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.StoredJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * States in {@code shard.json} what a campaign or a shard holds, and verifies that it still does. A finished one states
 * the digest of each file that its verdict depends on. An unfinished one may grow, and states the number of its runs.
 * One without a statement is compared with its {@code summary.json}.
 *
 * <p>The directories of the runs are not covered: they are pruned and shrunk later, and no verdict is read from them.
 */
public final class CampaignContents {
    private static final String TARGETS = "targets.jsonl";

    /** The records that later campaigns read. A cache need not keep the others. */
    public static final List<String> HISTORY = List.of(CampaignDirectory.RUNS_FILE, TARGETS, "nightly.yaml");

    /** The records that resuming and merging read. */
    public static final List<String> RECORDS = Stream.concat(HISTORY.stream(), Stream.of("plan.json", "baseline.jsonl"))
            .toList();

    /** The files that say what a campaign holds. */
    public static final List<String> STATEMENTS = List.of(ShardFile.NAME, EarlySummary.NAME);

    private final CampaignDirectory campaign;

    public CampaignContents(CampaignDirectory campaign) {
        this.campaign = campaign;
    }

    /**
     * Writes {@code shard.json}, with what the campaign holds now. Call this after writing its records.
     *
     * @throws RunStoreException if it has lost a run since the last statement
     */
    public void state(ShardFile progress) {
        requireStatedRuns();
        Map<String, String> digests = new TreeMap<>();
        if (!progress.resumable()) {
            RECORDS.forEach(name -> digestOf(name).ifPresent(digest -> digests.put(name, digest)));
            digests.put(ShardFile.NAME, digestOf(progress));
        }
        ShardFile stated = progress.with(new ShardFile.Holds(campaign.lineCount(), digests));
        campaign.write(ShardFile.NAME, ShardFile.FORMAT, List.of(stated));
    }

    /** Keeps another run, or another statement, from covering up the loss of a run. */
    void requireStatedRuns() {
        Optional<ShardFile.Holds> holds;
        try {
            holds = shardFile().map(ShardFile::holds);
        } catch (RunStoreException damaged) {
            return; // whoever relies on it calls verify, and a merge replaces it
        }
        holds.ifPresent(stated -> requireRuns(campaign.lineCount(), stated.runs(), false, ShardFile.NAME));
    }

    /** Returns whether it states how many runs it has, which early builds did not. */
    public boolean countsRuns() {
        return shardFile().map(ShardFile::holds).isPresent();
    }

    /** Returns whether the campaign has had runs, even if their records are gone. */
    boolean statesRuns() {
        try {
            return shardFile()
                    .filter(shard -> shard.holds() == null
                            ? !shard.resumable()
                            : shard.holds().runs() > 0)
                    .isPresent();
        } catch (RunStoreException damaged) {
            return true;
        }
    }

    /**
     * Verifies that nothing was lost or altered.
     *
     * @param records the names of the files that the caller relies on
     * @throws RunStoreException if the campaign differs from what it has stated, or the statement is damaged
     */
    public void verify(List<String> records) {
        verify(records, () -> new Held(campaign.lineCount(), campaign.runs()));
    }

    /** What {@code campaign.jsonl} holds. */
    public record Held(int lines, List<CampaignRun> runs) {}

    /** Like {@link #verify(List)}, for a caller that reads the runs itself. Asks for them at most once. */
    public void verify(List<String> records, Supplier<Held> held) {
        // The statement is read first, because a campaign in progress writes it last.
        Optional<ShardFile> shard = shardFile();
        boolean finished = shard.filter(found -> !found.resumable()).isPresent();
        Optional<ShardFile.Holds> holds = shard.map(ShardFile::holds);
        if (holds.isEmpty()) {
            Optional<EarlySummary> summary = summary();
            if (finished && summary.filter(EarlySummary::ranNothing).isEmpty()) {
                List.of(CampaignDirectory.RUNS_FILE, TARGETS).forEach(this::requireWhole);
            }
            summary.ifPresent(stated -> compareWith(stated, held.get().runs(), finished));
            return;
        }
        requireRuns(held.get().lines(), holds.get().runs(), finished, ShardFile.NAME);
        Map<String, String> digests = holds.get().sha256();
        if (finished || !digests.isEmpty()) {
            if (!digestOf(shard.orElseThrow()).equals(digests.get(ShardFile.NAME))) {
                throw differs(ShardFile.NAME, "has changed since the campaign finished");
            }
            for (String name : records) {
                Optional<String> digest = digestOf(name);
                if (!digest.equals(Optional.ofNullable(digests.get(name)))) {
                    throw differs(name, digest.isEmpty() ? "is missing" : "differs from its digest in shard.json");
                }
            }
        }
    }

    /** Returns the work that {@code summary.json} calls missing, which may be an empty text; empty without that file. */
    public Optional<String> missingInSummary() {
        return summary().map(summary -> summary.missing().orElse(""));
    }

    private Optional<ShardFile> shardFile() {
        return StoredJson.readFile(path(ShardFile.NAME), ShardFile.FORMAT);
    }

    private Optional<EarlySummary> summary() {
        return StoredJson.readFile(path(EarlySummary.NAME), EarlySummary.class);
    }

    /** Only a killed writer leaves a torn line, so in a finished campaign the file was cut. */
    private void requireWhole(String name) {
        if (!Files.exists(path(name))) {
            throw differs(name, "is missing");
        }
        try {
            byte[] content = Files.readAllBytes(path(name));
            if (content.length == 0 || content[content.length - 1] != '\n') {
                throw differs(name, "is cut off");
            }
        } catch (IOException e) {
            throw new RunStoreException("cannot read", path(name), e);
        }
    }

    private void compareWith(EarlySummary summary, List<CampaignRun> runs, boolean finished) {
        long held = runs.stream()
                .map(CampaignRun::purpose)
                .filter(purpose -> !purpose.equals(Purpose.of(EarlyCanaries.REMAINDER)))
                .distinct()
                .count();
        summary.runs().ifPresent(stated -> requireRuns(held, stated, finished, EarlySummary.NAME));
        for (EarlySummary.Failure listed : summary.failures()) {
            // An id can change with the build that computes it.
            if (runs.stream()
                    .flatMap(run -> run.failures().stream())
                    .noneMatch(failure -> failure.checker().equals(listed.checker())
                            && failure.kind().equals(listed.anomaly()))) {
                throw differs(CampaignDirectory.RUNS_FILE, "lacks a failure that summary.json lists");
            }
        }
    }

    private void requireRuns(long held, long stated, boolean exactly, String statement) {
        if (held < stated || (exactly && held > stated)) {
            throw differs(
                    CampaignDirectory.RUNS_FILE,
                    "has " + Formats.count(held, "run") + ", but " + statement + " counts " + stated);
        }
    }

    private Optional<String> digestOf(String name) {
        try {
            return Files.exists(path(name)) ? Optional.of(Sha256.of(path(name))) : Optional.empty();
        } catch (IOException e) {
            throw new RunStoreException("cannot read", path(name), e);
        }
    }

    /** Omits the texts, in which a secret is masked when they are stored. */
    private static String digestOf(ShardFile shard) {
        return Sha256.ofText(
                List.of(shard.part(), shard.parts(), shard.missing().isEmpty(), shard.resumable(), shard.shortBudget())
                        .toString(),
                64);
    }

    private RunStoreException differs(String name, String how) {
        return new RunStoreException(
                path(name) + " " + how + "; copy the campaign again, or remove its directory and repeat it");
    }

    private Path path(String name) {
        return campaign.path().resolve(name);
    }
}
