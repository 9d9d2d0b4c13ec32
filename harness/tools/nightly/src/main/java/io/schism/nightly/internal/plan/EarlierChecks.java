package io.schism.nightly.internal.plan;

import io.schism.base.InputException;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.store.RunStoreException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The kinds of check that earlier campaigns with the same matrix had. Reads them only when asked. Thread-safe. */
final class EarlierChecks {
    private final Matrix matrix;
    private final List<CampaignDirectory> newestFirst;
    private final Map<List<String>, Optional<String>> answers = new ConcurrentHashMap<>();

    EarlierChecks(Matrix matrix, CampaignDirectory campaign) {
        this.matrix = matrix;
        this.newestFirst = campaign.earlier();
    }

    /** Returns the name of the latest campaign that had a kind of check on its target, if there is one. */
    Optional<String> lastWith(ScopeItem check) {
        return answers.computeIfAbsent(
                keyOf(check.target(), check),
                key -> newestFirst.stream()
                        .filter(earlier -> had(earlier, check))
                        .map(CampaignDirectory::name)
                        .findFirst());
    }

    private boolean had(CampaignDirectory earlier, ScopeItem check) {
        List<String> key = keyOf(check.target(), check);
        try {
            List<CampaignTarget> targets = CampaignTarget.read(earlier.path());
            // Of a campaign that is reduced to its runs, as in a pod, the matrix is not known either.
            return !targets.isEmpty()
                    && targets.stream().noneMatch(target -> rulesOut(target, check))
                    && MatrixFile.of(matrix.plugins(), earlier).definesSameCampaign(matrix)
                    && TargetScope.sum(targets, earlier.runs(), List.of()).items().stream()
                            .filter(item -> item.kind() == ScopeItem.Kind.CHECK
                                    && keyOf(item.target(), item).equals(key))
                            .anyMatch(item -> !item.isGap() || wasPlanned(item, targets));
        } catch (RunStoreException | InputException unreadable) {
            // EarlierCampaigns reports damaged runs. A matrix that this installation rejects is not the same.
            return false;
        }
    }

    /** Spares a machine that has never had a kind of check from reading the runs of all its nights. */
    private static boolean rulesOut(CampaignTarget target, ScopeItem check) {
        List<String> key = keyOf(check.target(), check);
        return TargetScope.sum(List.of(target), List.of(), List.of()).items().stream()
                .filter(ScopeItem::isRuledOut)
                // A plan only infers Raft's rules from message faults, which can have an obstacle of their own.
                .filter(item -> !item.id().equals(CheckKind.RAFT_RULES.id())
                        || item.omission().equals(check.omission()))
                .anyMatch(item -> keyOf(target.name(), item).equals(key)
                        // A search injects its other faults itself.
                        || (item.id().equals(CheckKind.DISK_FAULTS.id())
                                && keyOf(target.exploredAs(), item).equals(key)));
    }

    /** Returns whether only the time kept a check from being made. Only a search shows that lock-step works. */
    private static boolean wasPlanned(ScopeItem check, List<CampaignTarget> targets) {
        return check.omission().isEmpty()
                && !check.id().equals(CheckKind.LOCK_STEP.id())
                && targets.stream().anyMatch(target -> target.name().equals(check.target()));
    }

    /** A patch release continues its predecessor. */
    private static List<String> keyOf(String target, ScopeItem check) {
        return List.of(Fingerprint.series(target), check.id());
    }
}
