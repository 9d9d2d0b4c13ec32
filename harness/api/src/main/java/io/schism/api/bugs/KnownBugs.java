package io.schism.api.bugs;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Evidence;
import io.schism.checkers.raft.RaftRule.Circumstance;
import io.schism.checkers.raft.RaftRule.Deviation;
import io.schism.results.BugLabel;
import io.schism.results.Cause;
import io.schism.results.RunRecord;
import io.schism.results.spec.TestSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link DatabaseProvider} whose system has known bugs. {@code schism replay} lists and reproduces them, a failed run
 * is labeled with the bug that it shows, and a campaign can accept them.
 *
 * <p>A reproduction can use {@code --plan builtin:NAME}, which reads the resource
 * {@code META-INF/schism/plans/NAME.yaml} from any module or plug-in.
 */
@FunctionalInterface
public interface KnownBugs {
    /** Returns the bugs that one command reproduces, in listing order. Their names must be unique among all systems. */
    List<KnownBug> knownBugs();

    /**
     * Returns the bugs with which a failed run can be labeled; by default, the {@link #knownBugs} that have a
     * signature. Override this method to add bugs that are too rare to reproduce.
     */
    default List<Recognizable> recognizableBugs() {
        return knownBugs().stream().flatMap(bug -> bug.recognizable().stream()).toList();
    }

    /**
     * Returns the {@linkplain Signature#deviations deviations} of the bugs that a cluster's settings enable, for {@link
     * io.schism.api.system.RaftProtocol#raftDeviations}. Documented behavior is excused in every build, and a bug only in
     * a release that has it. In any other build, a bug is {@linkplain Deviation#suspected suspected}.
     *
     * @param description the version and the settings, as the system describes them
     * @param release whether the build is known to be the unmodified release of that version
     */
    default List<Deviation> raftDeviations(Map<String, String> description, boolean release) {
        String version = description.getOrDefault("version", "");
        return recognizableBugs().stream()
                .filter(bug -> bug.signature().matchesSettings(description))
                // The first deviation that fits counts, and a setting explains more than a bug.
                .sorted(Comparator.comparing(bug -> !bug.documented()))
                .flatMap(bug -> bug.signature().deviations().entrySet().stream()
                        .map(broken -> new Deviation(
                                bug.id(),
                                broken.getKey(),
                                broken.getValue(),
                                bug.documented() || (release && bug.signature().affects(version)))))
                .toList();
    }

    /**
     * Returns the deviations of a real-time run for use in lock-step, where those of a bug that is {@linkplain
     * Signature#reportedInLockStep reported in lock-step} are only {@linkplain Deviation#suspected suspected}.
     */
    default List<Deviation> inLockStep(List<Deviation> deviations) {
        List<String> reported = recognizableBugs().stream()
                .filter(bug -> bug.signature().failsLockStep())
                .map(Recognizable::id)
                .toList();
        return deviations.stream()
                .map(deviation -> reported.contains(deviation.name()) ? deviation.suspected() : deviation)
                .toList();
    }

    /**
     * Returns the programs that reproduce bugs without Schism, which bug reports mention. Maps each path in Schism's
     * repository to the names of its bugs. Empty by default.
     */
    default Map<String, List<String>> standaloneReproductions() {
        return Map.of();
    }

    /** Returns the label with the {@linkplain #standaloneReproductions reproduction} of its bug, if there is one. */
    default BugLabel withStandaloneReproduction(BugLabel label) {
        return standaloneReproductions().entrySet().stream()
                .filter(program -> program.getValue().contains(label.id()))
                .map(program -> new BugLabel(
                        label.id(),
                        label.confirmed(),
                        label.reason(),
                        label.workaround(),
                        program.getKey(),
                        label.documented()))
                .findFirst()
                .orElse(label);
    }

    /**
     * Returns the cause of a violation that only knowledge of this system reveals, such as how it expires leases. If
     * this is empty, as by default, the rules for all systems apply.
     */
    default Optional<Cause> causeOf(RunRecord run, Evidence evidence) {
        return Optional.empty();
    }

    /** Returns the run with which a campaign verifies that it can detect a bug. Empty by default. */
    default Optional<Canary> canary() {
        return Optional.empty();
    }

    /**
     * A bug that can be identified in a failed run.
     *
     * @param id the name of the bug
     * @param workaround how to avoid the bug, as a clause such as {@code run with --set read=logged}
     * @param documented whether this is {@linkplain KnownBug#documented documented behavior}
     */
    record Recognizable(String id, Signature signature, String workaround, boolean documented) {
        /** @throws IllegalArgumentException if a bug breaks a rule of Raft without a circumstance */
        public Recognizable {
            if (!documented && signature.deviations().containsValue(Circumstance.ANY)) {
                throw new IllegalArgumentException(id + " would hide every other bug that breaks the same rule of Raft;"
                        + " give a circumstance other than ANY, or mark it as documented");
            }
        }

        /** Describes a bug. */
        public Recognizable(String id, Signature signature, String workaround) {
            this(id, signature, workaround, false);
        }
    }

    /**
     * A short run that serves stale reads, and so must be invalid. A campaign uses the canary of the first target in
     * its matrix that has one, with that target's {@code --binary}, and otherwise that of the default system.
     *
     * @param description the system and the setting that causes the stale reads
     * @param workload the workload that the test runs
     */
    record Canary(String description, String workload, TestSpec test) {}

    /** Returns the provider's implementation, or one without bugs. */
    static KnownBugs of(DatabaseProvider provider) {
        return provider instanceof KnownBugs bugs ? bugs : List::of;
    }
}
