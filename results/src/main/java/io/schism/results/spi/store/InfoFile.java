package io.schism.results.spi.store;

import io.schism.base.spi.json.Json;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredInfo;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code run.json}: what a {@link RunInfo} has beyond the test in {@code test.yaml}.
 *
 * @param launcher the name under which Schism was called; empty if the user's code started the run
 * @param resolved the {@link MergePatch} that turns the options of the test into the configuration of the run
 */
record InfoFile(RunInfo run, String launcher, Map<String, @Nullable Object> resolved) {
    static final StoredFormat<InfoFile> FORMAT = StoredInfo.FORMAT.as(InfoFile::read, InfoFile::stored);

    private static InfoFile read(StoredInfo stored) {
        RunInfo run = new RunInfo(
                stored.workload(),
                stored.system(),
                stored.environment(),
                stored.nodes(),
                stored.concurrency(),
                stored.seed(),
                Objects.requireNonNullElse(stored.started(), Instant.EPOCH),
                stored.origin(),
                stored.ended(),
                List.of(),
                Map.of(),
                stored.versions(),
                Boolean.TRUE.equals(stored.unpinnedClients()));
        return new InfoFile(run, stored.launcher(), stored.resolved());
    }

    private StoredInfo stored() {
        return new StoredInfo(
                run.workload(),
                run.system(),
                run.environment(),
                run.nodes(),
                run.concurrency(),
                run.seed(),
                run.started(),
                run.origin(),
                run.ended(),
                run.versions(),
                run.unpinnedClients() ? Boolean.TRUE : null,
                launcher,
                resolved);
    }

    static InfoFile of(RunInfo info, TestSpec test) {
        return of(info, info.commandLine().stream().findFirst().orElse(""), info.configuration(), test);
    }

    private static InfoFile of(
            RunInfo info, String launcher, Map<String, @Nullable Object> configuration, TestSpec test) {
        return new InfoFile(info, launcher, MergePatch.between(options(test), Json.members(configuration)));
    }

    /** Returns the file that describes the same run once its test has been replaced. */
    InfoFile rebased(TestSpec previous, TestSpec next) {
        return of(run, launcher, configuration(previous), next);
    }

    /** Returns the parameters of the run, given its test and the file that holds it. */
    RunInfo toInfo(TestSpec test, Path testFile) {
        RunInfo configured = run.repeatedBy(List.of(), configuration(test));
        return launcher.isEmpty() || test.equals(TestSpec.EMPTY)
                ? configured
                : configured.repeatedBy(command(configured, test, testFile), configured.configuration());
    }

    private Map<String, @Nullable Object> configuration(TestSpec test) {
        return MergePatch.apply(options(test), resolved);
    }

    private static Map<String, @Nullable Object> options(TestSpec test) {
        return Json.members(test.only(TestKey::isOption).toMap());
    }

    /** Spells out the test if options can express it, and otherwise names its file. */
    private List<String> command(RunInfo info, TestSpec test, Path testFile) {
        List<String> command = new ArrayList<>(List.of(launcher));
        info.plugin().ifPresent(path -> command.addAll(List.of("--plugin", path)));
        if (test.isScripted()) {
            command.addAll(List.of("replay", testFile.toString()));
            command.addAll(test.programsAndHosts().arguments());
        } else if (info.inLockStep()) {
            command.addAll(List.of("explore", testFile.toString()));
        } else {
            command.add("test");
            command.addAll(test.inlinePlan().isPresent() ? List.of(testFile.toString()) : test.arguments());
        }
        return command;
    }
}
