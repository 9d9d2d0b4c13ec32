package io.schism.explore.internal.search;

import io.schism.checkers.UsageException;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.steps.StoreLimits;
import io.schism.lockstep.spi.schedule.EpisodeKind;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.StepKind;
import io.schism.workloads.client.RevisionedStore.LeaseStore;
import io.schism.workloads.spi.RequestSource.Family;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * What the episodes of a search concentrate on. Whatever is empty is drawn for each episode. Immutable.
 *
 * @param workload the value of {@code --workload}
 * @param requests the families of store requests to send most often
 * @param steps the kinds of step that every episode takes
 */
public record SearchFocus(Optional<EpisodeWorkload> workload, Set<Family> requests, Set<StepKind> steps) {
    /** The default mix. */
    public static final SearchFocus NONE = of(Optional.empty());

    public SearchFocus {
        requests = Set.copyOf(requests);
        steps = Set.copyOf(steps);
    }

    /**
     * Returns the mix of one workload, or of all. Throws a {@link UsageException} if lock-step has no such workload.
     */
    public static SearchFocus of(Optional<String> workload) {
        return new SearchFocus(workload.map(EpisodeWorkload::named), Set.of(), Set.of());
    }

    /** Throws a {@link UsageException} if the servers lack the workload. */
    public void requireSupport(LockStep.Servers servers) {
        workload.ifPresent(named -> StoreLimits.require(servers, new EpisodeKind(named, true), List.of()));
    }

    /** Independent clocks allow more orders of timeouts, so an episode shares one only for the sake of leases. */
    EpisodeKind draw(LockStep.Servers servers, RandomGenerator random) {
        boolean store = servers.storeSupport().isPresent()
                && workload.map(EpisodeWorkload.STORE::equals).orElseGet(() -> random.nextInt(3) == 0);
        boolean leases = store && servers.storeSupport().orElseThrow().has(LeaseStore.class);
        return new EpisodeKind(
                store ? EpisodeWorkload.STORE : StoreLimits.usualKind(servers).workload(),
                servers.needsSharedClock() || (leases && (requests.contains(Family.LEASE) || random.nextInt(4) > 0)));
    }
}
