package io.schism.nightly.internal.kubernetes;

import io.schism.nightly.internal.report.CampaignDirectory;
import io.schism.nightly.internal.report.CampaignRun;
import io.schism.results.spi.store.RunStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists the files of a shard that travel between the caller and a pod, by their paths relative to its directory. */
final class ShardFiles {
    /** The files that describe a run in progress, which mean nothing on another machine. */
    private static final Set<String> LOCAL = Set.of("running.json", "last-test.yaml", "last-run.json", "last-run.log");

    private static final long MAX_SCHEDULE_BYTES = 1 << 20;

    private ShardFiles() {}

    /** Returns the schedules to which the shard's searches have shrunk old failures. */
    static List<String> shrunkSchedules(CampaignDirectory shard) throws IOException {
        return list(shard.path(), shard.path().resolve("runs").resolve(RunStore.SHRUNK)).stream()
                .filter(name -> name.endsWith(".schedule"))
                .filter(name -> shard.path().resolve(name).toFile().length() <= MAX_SCHEDULE_BYTES)
                .toList();
    }

    /** Returns the files that record the shard's plan and progress. */
    static List<String> records(CampaignDirectory shard) throws IOException {
        try (Stream<Path> files = Files.list(shard.path())) {
            return files.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.startsWith(".") && !LOCAL.contains(name))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the regular files of the selected runs, among those that have ended. */
    static List<String> ofRuns(CampaignDirectory shard, Predicate<CampaignRun> selected) throws IOException {
        List<String> names = new ArrayList<>();
        for (CampaignRun run : shard.runs()) {
            Path directory = shard.path().resolve(run.directory()).normalize();
            if (selected.test(run) && directory.startsWith(shard.path()) && !directory.equals(shard.path())) {
                // The nodes' data is too large to travel through the API server.
                list(shard.path(), directory).stream()
                        .filter(name -> !shard.path().resolve(name).startsWith(directory.resolve(CampaignRun.DATA)))
                        .forEach(names::add);
            }
        }
        return names;
    }

    /** Lists the regular files under a directory, relative to {@code base}. Files may vanish during the walk. */
    static List<String> list(Path base, Path directory) throws IOException {
        List<String> names = new ArrayList<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    names.add(base.relativize(file).toString().replace(File.separatorChar, '/'));
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                return e instanceof NoSuchFileException ? FileVisitResult.CONTINUE : super.visitFileFailed(file, e);
            }
        });
        names.sort(null);
        return names;
    }
}
