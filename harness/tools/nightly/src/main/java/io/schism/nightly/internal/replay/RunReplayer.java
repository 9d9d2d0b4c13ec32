package io.schism.nightly.internal.replay;

import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.text.TextFiles;
import io.schism.core.spi.options.TestNames;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.Replayer;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Replays real-time runs, test files, plans and known bugs. */
public final class RunReplayer implements Replayer {
    @Override
    public Optional<Recording> read(Path path, Options options) {
        Optional<KnownBug> bug = Optional.of(path.toString())
                .filter(name -> name.startsWith(TestSpec.BUILTIN))
                .flatMap(name -> BugCatalog.of(options.plugins()).find(name.substring(TestSpec.BUILTIN.length())));
        if (bug.isPresent()) {
            // Test files are inlined on loading, so a file name here is a schedule, for another Replayer.
            return bug.filter(found -> found.reproducerFile().isEmpty())
                    .map(found -> new KnownBugReplay(found, options));
        }
        if (Replayer.testAt(path)
                .map(TestFile::read)
                .filter(TestSpec::isScripted)
                .isPresent()) {
            return Optional.empty();
        }
        Optional<RunReproducer> reproducer = Files.isDirectory(path) || RunStore.isFaultLog(path)
                ? readRun(path, options.plugins())
                : readTest(path, options).map(RunReproducer::untrusted);
        reproducer.ifPresent(found -> found.validate(options));
        return reproducer.map(found -> new RunReplay(found, options));
    }

    private static Optional<RunReproducer> readRun(Path path, Plugins plugins) {
        RunDirectory run = RunStore.open(
                Files.isDirectory(path) ? path : path.toAbsolutePath().resolveSibling(""));
        return run.readInfo().filter(RunInfo::inLockStep).isPresent()
                ? Optional.empty()
                : Optional.of(new RecordedIncident(plugins, run, Optional.empty()).whole());
    }

    private static Optional<TestSpec> readTest(Path path, Options options) {
        Plugins plugins = options.plugins();
        if (path.toString().startsWith(TestSpec.BUILTIN)) {
            return Optional.of(Replayer.testOfPlan(plugins, path));
        }
        String text = TextFiles.read(path);
        if (TestFile.hasExtension(path)) {
            return Optional.of(TestNames.read(InputValue.parse(text), options.overrides(), plugins));
        }
        return text.stripLeading().startsWith("{") ? Optional.of(Replayer.testOfPlan(plugins, path)) : Optional.empty();
    }
}
