package io.schism.nightly.internal.shard;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.schism.api.environment.EnvironmentException;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.checkers.UsageException;
import io.schism.nightly.internal.baseline.BaselineFile;
import io.schism.nightly.internal.store.CampaignDirectory;
import io.schism.nightly.internal.store.CampaignRun;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.OwnedRun;
import io.schism.results.spi.store.PublishedFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The directory into which shards are merged, with a {@code part-N} for each. A repeated merge puts a shard into the
 * same part, and renews only Schism's own files of its runs.
 */
final class MergeDestination {
    private static final String RUNS = "runs";

    private final CampaignDirectory campaign;
    private final List<Path> shards;
    private final List<String> parts = new ArrayList<>();

    MergeDestination(CampaignDirectory campaign, List<Path> shards) {
        this.campaign = campaign;
        this.shards = List.copyOf(shards);
        Map<String, String> earlier = new HashMap<>();
        campaign.runs().forEach(run -> partOf(run).ifPresent(part -> earlier.put(identity(run), part)));
        for (Path shard : shards) {
            int position = parts.size();
            parts.add(CampaignDirectory.at(shard).runs().stream()
                    .map(run -> earlier.get(identity(run)))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElseGet(() -> IntStream.iterate(position, next -> next + 1)
                            .mapToObj(MergeDestination::name)
                            .filter(part -> !earlier.containsValue(part) && !parts.contains(part))
                            .findFirst()
                            .orElseThrow()));
        }
    }

    /** Returns what tells a run from all others of its campaign, in a shard and after a merge. */
    static String identity(CampaignRun run) {
        return run.started() + " " + run.purpose() + " " + run.request().arguments();
    }

    /** Returns the name of a part, which is counted from 0. */
    static String name(int part) {
        return "part-" + (part + 1);
    }

    private static Optional<String> partOf(CampaignRun run) {
        return run.trustedDirectory().map(path -> path.getName(0).toString());
    }

    /** Returns whether a merge has put a run into its campaign. */
    static boolean isMerged(CampaignRun run) {
        return partOf(run).filter(part -> !part.equals(RUNS)).isPresent();
    }

    /** Returns the name of the part for the shard with this index. */
    String partName(int shard) {
        return parts.get(shard);
    }

    /**
     * Locks the destination.
     *
     * @param shardRuns the {@linkplain #identity identities} of the runs of all shards
     * @throws UsageException if it contains a shard, or a run that no merge of these shards has put there
     */
    CampaignDirectory.Lock lock(Set<String> shardRuns) {
        boolean containsShard = shards.stream()
                .anyMatch(shard -> CampaignDirectory.at(shard).path().startsWith(campaign.path()));
        boolean isEarlierMerge = campaign.runs().stream()
                .allMatch(run -> shardRuns.contains(identity(run))
                        && partOf(run).filter(RUNS::equals).isEmpty());
        if (containsShard || !isEarlierMerge) {
            throw new UsageException(
                    campaign.path() + " already holds a campaign; choose another destination with --runs");
        }
        return campaign.lock();
    }

    /**
     * Copies the harmless files of the shards' runs, and the baselines that their commands name, as hard links where possible. Skips
     * symbolic links, such as the one to the latest run.
     */
    void copyShards() {
        for (int i = 0; i < shards.size(); i++) {
            Path part = campaign.path().resolve(parts.get(i));
            try {
                copy(shards.get(i), part, shards.get(i).resolve(RUNS), Optional.empty());
            } catch (IOException e) {
                throw new EnvironmentException(
                        "cannot copy " + shards.get(i) + " to " + part + ": " + e.getMessage(), e);
            }
        }
    }

    private static boolean isPublishedRunFile(Path file, Path runs) {
        return file.startsWith(runs) && PublishedFiles.includes(Path.of(RUNS).resolve(runs.relativize(file)));
    }

    /** Copies the selected files below a directory, whose target may lie in the earlier copy of a run. */
    private static void copy(Path from, Path to, Path runs, Optional<OwnedRun> around) throws IOException {
        Optional<OwnedRun> earlier = OwnedRun.of(to).or(() -> around);
        for (Path file : DirectoryTree.entries(from)) {
            Path target = to.resolve(String.valueOf(file.getFileName()));
            if (Files.isDirectory(file, NOFOLLOW_LINKS)) {
                copy(file, target, runs, earlier);
            } else if (Files.isRegularFile(file, NOFOLLOW_LINKS) && isPublishedRunFile(file, runs)) {
                // The earlier merge may have revised the verdict and the report, or have copied an unfinished run.
                if (earlier.isPresent() && Files.exists(target) && !Files.isSameFile(file, target)) {
                    earlier.get().delete(target);
                }
                copyIfAbsent(file, target);
            } else if (Files.isRegularFile(file, NOFOLLOW_LINKS) && file.endsWith(BaselineFile.EXPORT)) {
                copyIfAbsent(file, target);
            }
        }
    }

    private static void copyIfAbsent(Path file, Path target) throws IOException {
        if (Files.exists(target, NOFOLLOW_LINKS)) {
            // The earlier merge may have copied a file that was still growing.
            if (Files.isRegularFile(target, NOFOLLOW_LINKS)
                    && Files.size(target) < Files.size(file)
                    && Files.mismatch(file, target) == Files.size(target)) {
                AtomicFile.copy(file, target);
            }
            return;
        }
        Files.createDirectories(Objects.requireNonNull(target.getParent()));
        try {
            Files.createLink(target, file);
        } catch (UnsupportedOperationException | FileSystemException linkUnsupported) {
            AtomicFile.copy(file, target);
        }
    }
}
