package io.schism.nightly.internal.campaign;

import io.schism.api.environment.provider.EnvironmentProvider;
import io.schism.api.environment.provider.Placement;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plans the replays of the reproducers that the user keeps as regression tests. */
public final class Regressions {
    /** The directory that is used if it exists and no other is named. */
    public static final String DEFAULT_DIRECTORY = "schism-regressions";

    private Regressions() {}

    /**
     * Returns a replay of each file in a directory on each target of its system.
     *
     * @param progress receives a line for each file that no target can play
     * @throws IllegalArgumentException if the directory is unreadable, or a file is not an intact reproducer
     */
    static List<PlannedRun> plan(
            Path directory, Plugins plugins, List<CampaignTarget> targets, Consumer<String> progress) {
        // A file is only read here. Each replay checks its settings against those of one target.
        Map<String, String> settings = new HashMap<>();
        targets.forEach(target -> settings.putAll(target.options().get(TestKey.SET)));
        Replayer.Options options =
                new Replayer.Options(plugins, List.of(), TestSpec.EMPTY.withSettings(settings), directory);
        List<PlannedRun> runs = new ArrayList<>();
        for (Path file : files(directory)) {
            Replayer.Recording recording = Replayer.open(file, options);
            List<CampaignTarget> able = targets.stream()
                    .filter(target -> target.usable()
                            && target.options().find(TestKey.SYSTEM).equals(Optional.of(recording.system())))
                    .filter(target -> !recording.lockStep()
                            || target.options()
                                    .find(TestKey.ENV)
                                    .map(plugins::environment)
                                    .map(EnvironmentProvider::placement)
                                    .equals(Optional.of(Placement.PROCESSES)))
                    .toList();
            if (able.isEmpty()) {
                progress.accept("skipped " + file + ": it is for " + (recording.lockStep() ? "local nodes of " : "")
                        + recording.system() + ", which this campaign does not test");
            }
            able.forEach(target -> runs.add(PlannedRun.replaying(target, file, recording.lockStep())));
        }
        return runs;
    }

    private static List<Path> files(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(file -> String.valueOf(file.getFileName()).matches("(?!\\.|README).*"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "--regressions (" + directory + ") is not a readable directory; check the path", e);
        }
    }
}
