package io.schism.nightly.internal.plan;

import io.schism.checkers.UsageException;
import io.schism.nightly.internal.process.MachineCapacity;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Specifies where a campaign's plan comes from, and which of its runs this process executes. Immutable.
 *
 * @param seed the seed of a plan that ignores earlier campaigns; empty to plan from the campaign's name and history
 * @param file a plan that was made earlier; empty to make one
 * @param maxRuns the number of planned runs, over all shards, after which the campaign ends
 * @param shard the shard to run, starting at 1
 * @param shards the number of shards
 * @param capacity how many of its runs may share this machine
 */
public record PlanOptions(
        Optional<Long> seed, Optional<Path> file, int maxRuns, int shard, int shards, MachineCapacity capacity) {

    /**
     * Returns the name of the campaign for which {@link #file} was written, or empty if there is no file.
     *
     * @throws UsageException if the file is not a plan
     */
    public Optional<String> campaignName() {
        return file.map(StoredPlan::read).map(StoredPlan::name);
    }

    /** Returns whether the run with this number belongs to this shard. */
    public boolean includes(int number) {
        return number % shards == shard % shards;
    }
}
