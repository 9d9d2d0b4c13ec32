package io.schism.nightly.internal.campaign;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.results.spi.file.DirectoryTree;
import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.JsonLines;
import io.schism.results.spi.store.RunStoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Notices the scheduled campaigns whose caller never reported a verdict. Kubernetes does not mark a Job as failed while
 * its pod is on a node that does not respond, so the next night has to fail in its place.
 */
final class LostNights {
    private static final String FILE = "caller.json";

    /** A caller that has not seen its cluster for this long no longer counts as running beside this one. */
    private static final Duration SILENCE = Duration.ofMinutes(2);

    /**
     * The last sign of life of a scheduled caller.
     *
     * @param reported whether it has exited with a verdict or an error
     */
    record Caller(String node, Instant seen, boolean reported) {
        void write(CampaignDirectory state) {
            state.write(FILE, Json.line(this) + "\n");
        }
    }

    private LostNights() {}

    /**
     * Removes the states of the scheduled campaigns that have ended, which nobody resumes.
     *
     * @param own the state of this campaign, beside those of the others
     * @param salvage merges the runs in the state of a lost campaign
     * @return a clause for each campaign that was lost
     */
    static List<String> close(CampaignDirectory own, Instant now, Consumer<CampaignDirectory> salvage) {
        List<String> lost = new ArrayList<>();
        try {
            for (Path other : DirectoryTree.entries(own.path().resolve("..").normalize())) {
                Optional<Caller> gone = JsonLines.readFirst(other.resolve(FILE), Caller.class)
                        .filter(caller -> !other.equals(own.path())
                                && (caller.reported || caller.seen.plus(SILENCE).isBefore(now)));
                if (gone.filter(caller -> !caller.reported).isPresent()) {
                    lost.add("the earlier campaign " + other.getFileName() + " was lost with its caller on node "
                            + gone.get().node + trySalvage(CampaignDirectory.at(other), salvage));
                }
                if (gone.isPresent()) {
                    DirectoryTree.remove(other);
                }
            }
        } catch (IOException e) {
            lost.add("the state of an earlier campaign cannot be removed (" + e.getMessage() + ")");
        }
        return lost;
    }

    private static String trySalvage(CampaignDirectory state, Consumer<CampaignDirectory> salvage) {
        try {
            salvage.accept(state);
            return ", and its report has the runs that had arrived";
        } catch (EnvironmentException | RunStoreException | UsageException e) {
            return ", and has no report (" + e.getMessage() + ")";
        }
    }
}
