package io.schism.core.spi.options;

import io.schism.base.InputException;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.run.FaultSource;
import io.schism.nemesis.spi.run.OrdinaryIncident;
import io.schism.nemesis.spi.run.Rehearsal;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Reads what {@code --plan} names: a test file, or a run's {@code faults.jsonl}. Any module or plug-in can ship a test
 * file as {@code META-INF/schism/plans/NAME.yaml}, which is then {@code builtin:NAME}.
 */
public final class PlanSources {
    /** The default time limit of a plan that ends its run. */
    private static final Duration UPPER_BOUND = Duration.ofHours(1);

    private PlanSources() {}

    /**
     * Returns the faults of a plan.
     *
     * @throws UsageException if the file is unreadable, invalid, or empty without being that of a run
     */
    public static FaultPlan.Inline read(Plugins plugins, FaultPlan plan) {
        return plan instanceof FaultPlan.Reference file
                ? read(plugins, Path.of(file.location()))
                : (FaultPlan.Inline) plan;
    }

    /** Returns the faults of a built-in plan that has no file, because it is fitted to its cluster. It ends its run. */
    public static Optional<FaultSource> generated(Plugins plugins, FaultPlan plan) {
        if (plan instanceof FaultPlan.Reference(String location) && location.startsWith(TestSpec.BUILTIN)) {
            String name = location.substring(TestSpec.BUILTIN.length());
            return Rehearsal.source(name, plugins.faults()).or(() -> OrdinaryIncident.source(name, plugins.faults()));
        }
        return Optional.empty();
    }

    /** Lifts the default time limit if a fault of the test's plan {@linkplain PlannedFault#ENDS_RUN ends the run}. */
    public static TestSpec withRoomForPlan(Plugins plugins, TestSpec test) {
        if (test.has(TestKey.TIME_LIMIT) || !test.has(TestKey.PLAN)) {
            return test;
        }
        try {
            boolean endsRun = generated(plugins, test.get(TestKey.PLAN)).isPresent()
                    || read(plugins, test.get(TestKey.PLAN)).plan().faults().stream()
                            .anyMatch(fault -> fault.get(PlannedFault.ENDS_RUN));
            return endsRun ? test.with(TestKey.TIME_LIMIT, UPPER_BOUND) : test;
        } catch (InputException e) {
            return test; // the run reports what is wrong with its plan
        }
    }

    /** Like {@link #read(Plugins, FaultPlan)}. */
    public static FaultPlan.Inline read(Plugins plugins, Path file) {
        FaultPlan.Inline faults = testIn(plugins, file)
                .map(test -> test.inlinePlan()
                        .orElseThrow(() -> new UsageException(
                                "--plan " + file + " lists no faults under plan; run it with schism test FILE")))
                .orElseGet(() -> FaultPlan.Inline.readLog(file));
        if (faults.steps().isEmpty() && !RunStore.isFaultLog(file)) {
            throw new UsageException("--plan " + file + " has no faults; add one, or use --faults none");
        }
        return faults;
    }

    /** Reads a test file, which may be built in; empty for another kind of file. */
    public static Optional<TestSpec> testIn(Plugins plugins, Path file) {
        if (!file.toString().startsWith(TestSpec.BUILTIN)) {
            return Optional.of(file).filter(TestFile::hasExtension).map(TestFile::read);
        }
        String name = file.toString().substring(TestSpec.BUILTIN.length());
        try (InputStream found = plugins.classLoader().getResourceAsStream("META-INF/schism/plans/" + name + ".yaml")) {
            if (found == null) {
                throw new UsageException(
                        file + " does not exist; add the --plugin that has it, or see schism replay --list");
            }
            return Optional.of(TestFile.parse(new String(found.readAllBytes(), StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
