package io.schism.core.spi.plugin;

import io.schism.api.cluster.Cluster;
import io.schism.api.cluster.Partitionable;
import io.schism.api.spi.client.UserCalls;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.LinkImpairment.Drop;
import io.schism.nemesis.control.NetworkControl;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Partitions links through {@link Partitionable#cut}. Cuts are reference-counted, so a link heals only when the last
 * partition that cuts it ends.
 */
public final class ClusterLinks implements NetworkControl {
    private final Cluster cluster;
    private final Map<Link, Integer> cuts = new HashMap<>();

    public ClusterLinks(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        if (!(cluster instanceof Partitionable)) {
            return Optional.of("it " + ClusterProvider.requires(cluster, Partitionable.class));
        }
        return impairment instanceof Drop
                ? Optional.empty()
                : Optional.of("the Cluster interface supports only dropping messages, not " + impairment.kind());
    }

    @Override
    public synchronized ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        List<Link> cutLinks = new ArrayList<>();
        long droppedBefore = droppedMessages(links);
        try {
            for (Link link : links) {
                cutLinks.add(link); // added first, so that a failed cut is also rolled back
                if (cuts.merge(link, 1, Integer::sum) == 1) {
                    UserCalls.runFaultStep(
                            "cut(" + link + ")",
                            () -> network().cut(link.from().name(), link.to().name()));
                }
            }
        } catch (FaultException e) {
            FaultException.rollBack(e, () -> release(cutLinks));
            throw e;
        }
        return new ActiveLinkImpairment() {
            @Override
            public long affected() {
                return droppedMessages(links) - droppedBefore;
            }

            @Override
            public String unit() {
                return "messages";
            }

            @Override
            public void close() {
                release(cutLinks);
            }
        };
    }

    /**
     * Releases one cut of each link, which heals the link if no other partition cuts it. Removes each released link
     * from {@code cutLinks}, so that a retry covers only the links that failed to heal.
     */
    private synchronized void release(List<Link> cutLinks) {
        List<FaultException> failures = new ArrayList<>();
        for (Link link : List.copyOf(cutLinks)) {
            try {
                release(link);
                cutLinks.remove(link);
            } catch (FaultException e) {
                failures.add(e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    private void release(Link link) {
        if (cuts.getOrDefault(link, 0) == 1) {
            UserCalls.runFaultStep(
                    "heal(" + link + ")",
                    () -> network().heal(link.from().name(), link.to().name()));
        }
        cuts.merge(link, -1, Integer::sum);
    }

    private Partitionable network() {
        return (Partitionable) cluster; // see unsupportedReason
    }

    private long droppedMessages(Collection<Link> links) {
        return links.stream()
                .mapToLong(link ->
                        network().droppedMessages(link.from().name(), link.to().name()))
                .sum();
    }
}
