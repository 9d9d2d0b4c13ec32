package io.schism.nightly.internal.plan;

import io.schism.base.InputException;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.store.RunStoreException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The kinds of check that earlier campaigns with the same matrix had. It reads each campaign at most once, newest
 * first, and only as far back as a question requires. Thread-safe.
 */
final class EarlierChecks {
    private final Matrix matrix;
    private final Deque<CampaignDirectory> unread;

    /** The name of the latest campaign that had a kind of check, by its {@link #keyOf key}. */
    private final Map<List<String>, String> latest = new HashMap<>();

    EarlierChecks(Matrix matrix, CampaignDirectory campaign) {
        this.matrix = matrix;
        this.unread = new ArrayDeque<>(campaign.earlier());
    }

    /** Returns the name of the latest campaign that had a kind of check on its target, if there is one. */
    synchronized Optional<String> lastWith(ScopeItem check) {
        List<String> key = keyOf(check);
        while (!latest.containsKey(key) && !unread.isEmpty()) {
            CampaignDirectory earlier = unread.remove();
            checksOf(earlier).forEach(had -> latest.putIfAbsent(keyOf(had), earlier.name()));
        }
        return Optional.ofNullable(latest.get(key));
    }

    private List<ScopeItem> checksOf(CampaignDirectory earlier) {
        try {
            List<CampaignTarget> targets = CampaignTarget.read(earlier.path());
            // Of a campaign that is reduced to its runs, as in a pod, the matrix is not known either.
            if (targets.isEmpty() || !MatrixFile.of(matrix.plugins(), earlier).definesSameCampaign(matrix)) {
                return List.of();
            }
            return TargetScope.sum(targets, earlier.runs(), List.of()).items().stream()
                    .filter(item -> item.kind() == ScopeItem.Kind.CHECK)
                    .filter(item -> !item.isGap() || wasPlanned(item, targets))
                    .toList();
        } catch (RunStoreException | InputException unreadable) {
            // EarlierCampaigns reports damaged runs. A matrix that this installation rejects is not the same.
            return List.of();
        }
    }

    /** Returns whether only the time kept a check from being made. Only a search shows that lock-step works. */
    private static boolean wasPlanned(ScopeItem check, List<CampaignTarget> targets) {
        return check.omission().isEmpty()
                && !check.id().equals(CheckKind.LOCK_STEP.id())
                && targets.stream().anyMatch(target -> target.name().equals(check.target()));
    }

    /** A patch release continues its predecessor. */
    private static List<String> keyOf(ScopeItem check) {
        return List.of(Fingerprint.series(check.target()), check.id());
    }
}
