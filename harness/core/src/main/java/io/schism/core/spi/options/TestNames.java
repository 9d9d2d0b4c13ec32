package io.schism.core.spi.options;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.input.Spelling;
import io.schism.checkers.Anomaly;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.UsageException;
import io.schism.checkers.spi.raft.RaftRule;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nemesis.spi.crash.CrashPointSweep;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.nemesis.spi.run.Scenarios;
import io.schism.results.spi.spec.Expectation;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Checks the names in a test file against the installed plug-ins, while their lines are still known. Thread-safe. */
public final class TestNames {
    private static final Set<String> FAULT_MODES = Set.of(Scenarios.ID, CrashPointSweep.ID);

    private TestNames() {}

    /**
     * Reads a real-time test, and leaves its paths as they are.
     *
     * @param overrides the user's options; a value that they replace is not checked
     * @throws UsageException if it is malformed or has an unknown name; the message names the line
     */
    public static TestSpec read(InputValue file, TestSpec overrides, Plugins plugins) {
        TestSpec written = TestFile.read(file);
        TestSpec test = written.overriddenBy(overrides);
        InputValue used = file.without(written.keys().stream()
                .filter(key -> overrides.has(key) || !test.has(key))
                .map(TestKey::name)
                .toList());
        used.find(TestKey.SYSTEM.name())
                .filter(name -> plugins.findSystem(name.text()).isEmpty())
                .ifPresent(name -> {
                    throw name.invalid(
                            "is unknown, or needs a --plugin" + Spelling.hint(name.text(), plugins.systemNames()));
                });
        used.find(TestKey.ENV.name()).ifPresent(name -> name.check(() -> plugins.environment(test.get(TestKey.ENV))));
        // The system that a configuration implies is not known yet.
        used.find(TestKey.WORKLOAD.name())
                .filter(any -> test.has(TestKey.SYSTEM) || !test.has(TestKey.FROM))
                .ifPresent(name -> {
                    DatabaseProvider system = new RunOptions().with(test).selectedSystem(plugins);
                    name.check(() -> plugins.workload(system, name.text()));
                });
        used.find(TestKey.FAULTS.name())
                .filter(list -> !FAULT_MODES.contains(test.get(TestKey.FAULTS)))
                .ifPresent(list -> list.check(() -> plugins.faults().parse(test.get(TestKey.FAULTS))));
        used.find(TestKey.PLAN.name()).filter(InputValue::isList).ifPresent(plan -> {
            Iterator<FaultPlan.Step> steps =
                    test.inlinePlan().orElseThrow().steps().iterator();
            plan.items()
                    .forEach(item -> item.check(() ->
                            plugins.faults().check(new Plan(List.of(steps.next().fault())))));
        });
        used.find(TestKey.EXPECT.name())
                .ifPresent(expect -> expect.check(() -> requireKnown(test.get(TestKey.EXPECT))));
        used.find(TestKey.EXPECT.name())
                .ifPresent(expect -> expect.check(() -> requireKnownBug(test.get(TestKey.EXPECT), plugins)));
        return written;
    }

    /** A recording may name an entry of its user's baseline, or one that has since been removed. */
    private static void requireKnownBug(Expectation expected, Plugins plugins) {
        if (expected.bug().isEmpty() || !expected.violation().isEmpty()) {
            return;
        }
        List<String> known = plugins.systems().stream()
                .flatMap(system -> KnownBugs.listedBy(system).stream())
                .map(KnownBug::id)
                .toList();
        if (!known.contains(expected.bug())) {
            throw new UsageException("bug (" + expected.bug() + ") is not a known bug; "
                    + Spelling.nearest(expected.bug(), known)
                            .map(id -> "did you mean " + id + "? See schism replay --list")
                            .orElse("remove it"));
        }
    }

    /** A checker can name any anomaly, so one that is not declared must come with its checker, or from a recording. */
    private static void requireKnown(Expectation expected) {
        Set<String> known = new TreeSet<>();
        for (Anomaly anomaly : Anomaly.declared()) {
            known.add(anomaly.id());
            anomaly.guarantee().ifPresent(known::add);
        }
        Stream.of(RaftRule.values()).map(RaftRule::id).forEach(known::add);
        Stream.of(SystemFailure.values()).map(SystemFailure::id).forEach(known::add);
        String name = expected.guarantee();
        if (!known.contains(name)
                && !name.contains(": ")
                && expected.violation().isEmpty()) {
            known.remove(Anomaly.UNSPECIFIED.id());
            throw new UsageException("expect (" + name + ") is not a known guarantee or anomaly; did you mean "
                    + Spelling.nearest(name, known).orElseThrow()
                    + "? Write that of a particular checker as \"CHECKER: ANOMALY\"");
        }
    }
}
