package io.schism.nightly.internal.plan;

import io.schism.base.InputException;
import io.schism.base.spi.text.TextFiles;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.nightly.internal.format.ChecksIndex;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.nightly.internal.store.IndexFile;
import io.schism.results.spi.result.CheckKind;
import io.schism.results.spi.result.ScopeItem;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The kinds of check that earlier campaigns with the same matrix had. Reads them only when asked. Thread-safe. */
final class EarlierChecks {
    private static final IndexFile<ChecksIndex> INDEX = new IndexFile<>(
            "checks.jsonl",
            ChecksIndex.class,
            ChecksIndex.VERSION,
            List.of(CampaignDirectory.RUNS_FILE, CampaignTarget.FILE));

    private final Matrix matrix;
    private final List<CampaignDirectory> newestFirst;
    private final Map<List<String>, Optional<String>> answers = new ConcurrentHashMap<>();
    private final Map<CampaignDirectory, List<ChecksIndex.Check>> checks = new ConcurrentHashMap<>();
    private final Map<String, Boolean> sameMatrixByText = new ConcurrentHashMap<>();

    EarlierChecks(Matrix matrix, CampaignDirectory campaign) {
        this.matrix = matrix;
        this.newestFirst = campaign.earlier();
    }

    /** Returns the name of the latest campaign that had a kind of check on its target, if there is one. */
    Optional<String> lastWith(ScopeItem check) {
        return answers.computeIfAbsent(
                keyOf(check.target(), check),
                key -> newestFirst.stream()
                        .filter(earlier -> checks.computeIfAbsent(earlier, this::comparableChecks).stream()
                                .anyMatch(had -> List.of(had.series(), had.id()).equals(key)
                                        && !had.despite().contains(obstacleTo(check))))
                        .map(CampaignDirectory::name)
                        .findFirst());
    }

    /** Returns the checks of a campaign; none if it had another matrix. */
    private List<ChecksIndex.Check> comparableChecks(CampaignDirectory earlier) {
        try {
            return hasSameMatrix(earlier)
                    ? INDEX.get(earlier, () -> checksOf(earlier), true).checks()
                    : List.of();
        } catch (RunStoreException | InputException unreadable) {
            // EarlierCampaigns reports damaged runs. A matrix that this installation rejects is not the same.
            return List.of();
        }
    }

    private boolean hasSameMatrix(CampaignDirectory earlier) {
        Path copy = earlier.path().resolve(MatrixFile.COPY);
        return sameMatrixByText.computeIfAbsent(
                Files.exists(copy) ? TextFiles.read(copy) : "",
                any -> MatrixFile.of(matrix.plugins(), earlier).definesSameCampaign(matrix));
    }

    private ChecksIndex checksOf(CampaignDirectory earlier) {
        List<CampaignTarget> targets = CampaignTarget.read(earlier.path());
        if (targets.isEmpty()) {
            // Of a campaign that is reduced to its runs, as in a pod, the matrix is not known either.
            return new ChecksIndex(List.of());
        }
        Map<List<String>, List<String>> obstacles = plannedObstacles(targets);
        // Not the directory itself, which would keep the runs in memory.
        List<CampaignRun> runs = CampaignDirectory.at(earlier.path()).runs();
        return new ChecksIndex(TargetScope.sum(matrix.plugins().faults(), targets, runs, List.of()).items().stream()
                .filter(item -> item.kind() == ScopeItem.Kind.CHECK && (!item.isGap() || wasPlanned(item, targets)))
                .map(item -> keyOf(item.target(), item))
                .distinct()
                // A plan only infers Raft's rules from message faults, which can have an obstacle of their own.
                .filter(key -> !obstacles.containsKey(key) || key.get(1).equals(CheckKind.RAFT_RULES.id()))
                .map(key -> new ChecksIndex.Check(key.get(0), key.get(1), obstacles.getOrDefault(key, List.of())))
                .toList());
    }

    /** Returns what has ruled out each kind of check before the first run. */
    private Map<List<String>, List<String>> plannedObstacles(List<CampaignTarget> targets) {
        Map<List<String>, List<String>> obstacles = new HashMap<>();
        for (CampaignTarget target : targets) {
            for (ScopeItem item : TargetScope.sum(matrix.plugins().faults(), List.of(target), List.of(), List.of())
                    .items()) {
                // A search injects its other faults itself.
                boolean inSearchToo = item.id().equals(CheckKind.DISK_FAULTS.id());
                for (String name : inSearchToo ? List.of(target.name(), target.exploredAs()) : List.of(target.name())) {
                    if (item.isRuledOut()) {
                        obstacles
                                .computeIfAbsent(keyOf(name, item), any -> new ArrayList<>())
                                .add(obstacleTo(item));
                    }
                }
            }
        }
        return obstacles;
    }

    private static String obstacleTo(ScopeItem check) {
        return check.omission()
                .map(why -> why.cause().id() + ": " + why.detail())
                .orElse("");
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
