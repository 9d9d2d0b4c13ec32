package io.schism.nightly.internal.plan;

import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.nemesis.plan.FaultLabel;
import io.schism.nightly.internal.assess.Gate;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The test matrix of a campaign: a test that is varied over targets, workloads and faults. Immutable.
 *
 * @param common the keys of a test that apply to every target
 * @param targets the targets; empty for all on this machine
 * @param workloads the workload names; empty for all
 * @param faults the fault families or variants; empty for all
 * @param explore whether to explore the targets that support lock-step; empty if the file does not say
 * @param maxUnknown the percentage of the runs that may still be inconclusive after their retry
 * @param failsOnNewHarm see {@link Gate#failsOnNewHarm}
 * @param requirements what the runs of each target must exercise
 * @param file the source file, for error messages
 * @param plugins the registry in which the names are looked up
 */
public record Matrix(
        TestSpec common,
        List<Entry> targets,
        List<String> workloads,
        List<String> faults,
        Optional<Boolean> explore,
        double maxUnknown,
        boolean failsOnNewHarm,
        Requirements requirements,
        MatrixFile file,
        Plugins plugins) {

    /**
     * A target.
     *
     * @param test its keys, including the common ones, the system and the environment
     * @param weight its relative share of the runs
     */
    public record Entry(TestSpec test, int weight) {
        public String system() {
            return test.get(TestKey.SYSTEM);
        }

        String environment() {
            return test.get(TestKey.ENV);
        }

        /** Returns the value of {@code --binary}. */
        public Optional<String> version() {
            return test.find(TestKey.BINARY);
        }

        Map<String, String> set() {
            return test.get(TestKey.SET);
        }

        /** Returns whether the nodes come from the user's images. */
        boolean usesImages() {
            return test.has(TestKey.COMPOSE) || test.has(TestKey.IMAGE);
        }

        /** Returns whether probing this target could execute a program that it names. Any setting might be a path. */
        boolean mayNameExecutables() {
            return !test.programsAndHosts().equals(TestSpec.EMPTY) || test.has(TestKey.SET);
        }
    }

    /**
     * Returns a copy with the paths of this machine: some builds and references are replaced, and the files of a
     * cluster are looked up beside the matrix.
     */
    public Matrix withBuildsAt(Map<String, String> paths) {
        List<Entry> moved = new ArrayList<>();
        for (Entry target : targets) {
            TestSpec test = file.located(target.test());
            for (TestKey<String> key : List.of(TestKey.BINARY, TestKey.AGAINST)) {
                test = test.withOptional(key, test.find(key).map(path -> paths.getOrDefault(path, path)));
            }
            moved.add(new Entry(test, target.weight()));
        }
        return new Matrix(
                common,
                List.copyOf(moved),
                workloads,
                faults,
                explore,
                maxUnknown,
                failsOnNewHarm,
                requirements,
                file,
                plugins);
    }

    /**
     * Rejects a campaign that could never pass.
     *
     * @throws UsageException if the matrix lists a fault that no target has
     */
    public void requireFaultsOn(List<CampaignTarget> all) {
        for (String fault : faults) {
            if (!isAvailable(fault, all)) {
                throw new UsageException("the matrix lists " + fault + ", which is not available on any target;"
                        + " remove it, or see the reason above");
            }
        }
    }

    private static boolean isAvailable(String fault, List<CampaignTarget> all) {
        return all.stream().filter(CampaignTarget::usable).anyMatch(target -> selectsAny(fault, target.faults()));
    }

    /** Returns the rules by which a campaign with this matrix and baseline passes today. */
    public Gate gate(Baseline baseline) {

        return new Gate(baseline, LocalDate.now(ZoneId.systemDefault()), maxUnknown, failsOnNewHarm);
    }

    /** Returns whether {@code name}, a fault family or variant, selects one of the {@code family:variant} names. */
    static boolean selectsAny(String name, List<String> variants) {
        return variants.stream()
                .anyMatch(variant -> variant.equals(name)
                        || FaultLabel.parse(variant).fault().equals(name));
    }

    /** Returns whether this matrix and the other define the same campaign, ignoring what it accepts and tolerates. */
    public boolean definesSameCampaign(Matrix other) {
        return targets.equals(other.targets)
                && workloads.equals(other.workloads)
                && faults.equals(other.faults)
                && explores() == other.explores()
                && common.equals(other.common);
    }

    /** Returns whether to explore. Exploration has its own requests and faults, so a list of either turns it off. */
    boolean explores() {
        return explore.orElse(workloads.isEmpty() && faults.isEmpty());
    }

    /** Returns whether the matrix selects this fault variant. */
    boolean allows(String fault) {
        return faults.isEmpty()
                || faults.contains(fault)
                || faults.contains(FaultLabel.parse(fault).fault());
    }
}
