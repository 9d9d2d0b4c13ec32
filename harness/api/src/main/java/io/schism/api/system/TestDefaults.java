package io.schism.api.system;

import io.schism.workloads.Workload;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** A {@link DatabaseProvider} that changes the defaults of a run. Every method is optional. */
public interface TestDefaults {
    /**
     * The usual {@link #defaultFaults}. Runs of 20 s or more add one clock skew to them, where the machine allows it.
     */
    String USUAL_FAULTS = "partition,kill,pause";

    /** Returns whether to test this system when {@code --system} is omitted; false by default. */
    default boolean isDefaultSystem() {
        return false;
    }

    /** Returns the default of {@code --nodes}; 5 by default. */
    default int defaultNodeCount() {
        return 5;
    }

    /** Returns the default of {@code --nodes} for a workload; {@link #defaultNodeCount()} by default. */
    default int defaultNodeCount(Workload workload) {
        return defaultNodeCount();
    }

    /** Returns the number in the first local node's name. By default, nodes are {@code n1}, {@code n2}, and so on. */
    default int firstNodeNumber() {
        return 1;
    }

    /** Returns the default of {@code --faults}; partitions, kills and pauses by default. */
    default String defaultFaults() {
        return USUAL_FAULTS;
    }

    /**
     * Returns the default of {@code --workload} under the given {@code --set} values. If empty, as by default, it is
     * the first of the {@link SystemWorkloads#workloads}.
     */
    default Optional<String> defaultWorkload(Map<String, String> settings) {
        return Optional.empty();
    }

    /** Returns whether {@code --faults} defaults to {@code targeted} instead of {@link #defaultFaults}. */
    default boolean defaultsToTargetedFaults(Workload workload) {
        return workload.defaultsToTargetedFaults();
    }

    /** Returns whether {@code nightly} tests this system if its matrix names none; true by default. */
    default boolean inDefaultCampaign() {
        return true;
    }

    /** Returns the fault variants that are injected only if requested by name, such as {@code partition:halves}. */
    default Set<String> optInFaults() {
        return Set.of();
    }

    /** Returns the default of {@code --call-timeout} under the given {@code --set} values. */
    default Duration defaultCallTimeout(Workload workload, Map<String, String> settings) {
        return workload.defaultCallTimeout();
    }

    /** Returns the default number of client processes per node. */
    default int defaultProcessesPerNode(Workload workload) {
        return workload.defaultProcessesPerNode();
    }

    /**
     * Returns settings under which a node that is down for a few seconds needs a snapshot to catch up. They should
     * also make other rare file operations frequent, such as log rolls. Runs with {@code --faults targeted} or
     * {@code crash-point} apply them, and so does a campaign that has yet to see a snapshot installed.
     */
    default Map<String, String> frequentSnapshotSettings() {
        return Map.of();
    }

    /**
     * Returns settings under which a follower waits for about this long, from 100 ms to 1 s, before it starts an
     * election. Local runs with {@code --faults targeted} or {@code crash-point} apply them, unless the user sets one
     * of them. None by default.
     */
    default Map<String, String> shortTimeoutSettings(Duration electionTimeout) {
        return Map.of();
    }

    /**
     * Returns the settings that undo those defaults of the adapter that differ from the system's own, such as more
     * frequent snapshots or a workaround. Real-time runs with {@code --keep-settings} apply those that the user has not
     * set. None by default.
     */
    default Map<String, String> asReleasedSettings() {
        return Map.of();
    }

    /** Returns settings that enable the system's internal assertions. Some runs of a campaign apply them. */
    default Map<String, String> selfCheckSettings() {
        return Map.of();
    }

    /** Returns the provider's implementation, or the defaults. */
    static TestDefaults of(DatabaseProvider provider) {
        return provider instanceof TestDefaults defaults ? defaults : new TestDefaults() {};
    }

    /** Returns the port on which the system usually serves clients, for {@code --compose}. Empty by default. */
    default OptionalInt defaultClientPort() {
        return OptionalInt.empty();
    }
}
