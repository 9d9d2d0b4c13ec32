package io.schism.nightly.internal.shard;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.InputException;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.nightly.internal.format.CallerFiles.Caller;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notices the scheduled campaigns whose caller never reported a verdict. Kubernetes does not mark a Job as failed while
 * its pod is on a node that does not respond, so the next night has to fail in its place.
 */
final class LostNights {
    private static final String FILE = "caller.json";
    private static final String LOSSES_FILE = "losses.jsonl";

    /** A caller that has not seen its cluster for this long no longer counts as running beside this one. */
    private static final Duration SILENCE = Duration.ofMinutes(2);

    private LostNights() {}

    /**
     * Stores a sign of life of a scheduled caller.
     *
     * @param reported whether it has exited with a verdict or an error
     */
    static void checkIn(CampaignDirectory state, String node, Instant now, boolean reported) {
        state.write(FILE, Caller.FORMAT, List.of(new Caller(node, now, reported)));
    }

    /**
     * Writes the reports of the scheduled campaigns that have ended, which nobody resumes, and removes their states. A
     * loss is stored first, so that it still counts if this caller is replaced.
     *
     * @param own the state of this campaign, beside those of the others
     * @param salvage merges the runs in the state of another campaign
     */
    static void close(CampaignDirectory own, Instant now, Consumer<CampaignDirectory> salvage) {
        try {
            for (Path path : DirectoryTree.entries(own.path().resolve("..").normalize())) {
                Optional<Caller> gone = JsonLines.readFirst(path.resolve(FILE), Caller.FORMAT)
                        .filter(caller -> !path.equals(own.path())
                                && (caller.reported()
                                        || caller.seen().plus(SILENCE).isBefore(now)));
                if (gone.isPresent()) {
                    close(CampaignDirectory.at(path), gone.get(), own, salvage);
                }
            }
        } catch (IOException e) {
            addLoss(own, "the state of an earlier campaign cannot be removed (" + e.getMessage() + ")");
        }
    }

    private static void close(
            CampaignDirectory other, Caller caller, CampaignDirectory own, Consumer<CampaignDirectory> salvage)
            throws IOException {
        if (caller.reported()) {
            // It may have exited with an error before its merge. Its Job has failed for that.
            var _ = trySalvage(other, salvage);
        } else {
            addLoss(other, "its caller was lost");
            addLoss(
                    own,
                    "the earlier campaign " + other.name() + " was lost with its caller on node " + caller.node()
                            + trySalvage(other, salvage));
        }
        RemoteShards.discard(other);
    }

    /** Returns a clause for each loss that keeps the campaign with this state from passing. */
    static List<String> losses(CampaignDirectory state) {
        return JsonLines.read(state.path().resolve(LOSSES_FILE), CallerFormats.LOSS).stream()
                .distinct()
                .toList();
    }

    private static void addLoss(CampaignDirectory state, String clause) {
        JsonLines.add(state.path().resolve(LOSSES_FILE), CallerFormats.LOSS.write(clause));
    }

    private static String trySalvage(CampaignDirectory state, Consumer<CampaignDirectory> salvage) {
        try {
            salvage.accept(state);
            return ", and its report has the runs that had arrived";
        } catch (EnvironmentException | RunStoreException | InputException e) {
            return ", and has no report (" + e.getMessage() + ")";
        }
    }
}
