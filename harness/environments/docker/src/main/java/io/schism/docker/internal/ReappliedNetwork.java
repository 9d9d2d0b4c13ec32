package io.schism.docker.internal;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProbeResults;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps impairments in force across restarts that give a container a new network namespace, and perhaps the address of
 * another container that is down. Thread-safe.
 */
final class ReappliedNetwork implements NetworkControl {
    private final NetworkControl network;
    private final Predicate<Node> hasAddress;
    private final Predicate<Node> isDown;
    private final Set<Reapplied> active = ConcurrentHashMap.newKeySet();

    /** Held for writing while a sidecar is replaced, and for reading while sidecars are used. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    ReappliedNetwork(NetworkControl network, Predicate<Node> hasAddress, Predicate<Node> isDown) {
        this.network = network;
        this.hasAddress = hasAddress;
        this.isDown = isDown;
    }

    /** Changes sidecars and addresses, and applies all impairments again. Returns whether there were any. */
    boolean reapplyAfter(Runnable change) {
        return holding(lock.writeLock(), () -> {
            try {
                active.forEach(impairment -> impairment.affectedEarlier = impairment.affected());
            } finally {
                change.run();
            }
            active.forEach(Reapplied::reapply);
            return !active.isEmpty();
        });
    }

    @Override
    public Optional<String> unsupportedReason(LinkImpairment impairment) {
        return network.unsupportedReason(impairment);
    }

    @Override
    public Optional<String> mechanism() {
        return network.mechanism();
    }

    @Override
    public ActiveLinkImpairment impair(LinkImpairment impairment, Collection<Link> links) {
        return holding(lock.readLock(), () -> {
            Reapplied handle = new Reapplied(impairment, List.copyOf(links));
            active.add(handle);
            return handle;
        });
    }

    @Override
    public Optional<ProbeResults> probe(Collection<Link> links) {
        return holding(lock.readLock(), () -> network.probe(addressable(links)));
    }

    private List<Link> addressable(Collection<Link> links) {
        return links.stream()
                .filter(link -> hasAddress.test(link.from()) && hasAddress.test(link.to()))
                .toList();
    }

    private static <T> T holding(Lock held, Supplier<T> action) {
        held.lock();
        try {
            return action.get();
        } finally {
            held.unlock();
        }
    }

    private final class Reapplied implements ActiveLinkImpairment {
        private final LinkImpairment impairment;
        private final List<Link> links;

        /** The current rules last. Earlier ones remain only if their removal failed, so that healing retries it. */
        private final Deque<ActiveLinkImpairment> applied = new ArrayDeque<>();

        private long affectedEarlier;

        Reapplied(LinkImpairment impairment, List<Link> links) {
            this.impairment = impairment;
            this.links = links;
            applied.add(network.impair(impairment, addressable(links)));
        }

        /** Adds the new rules before it removes the old ones, so that other nodes see no gap. */
        void reapply() {
            applied.add(network.impair(impairment, addressable(links)));
            while (applied.size() > 1) {
                applied.getFirst().close();
                applied.removeFirst();
            }
        }

        @Override
        public long affected() {
            return holding(
                    lock.readLock(), () -> affectedEarlier + applied.getLast().affected());
        }

        @Override
        public String unit() {
            return "packets";
        }

        @Override
        public Optional<String> idleReason() {
            boolean idle = links.stream().allMatch(link -> isDown.test(link.from()) || isDown.test(link.to()));
            return idle && affected() == 0 ? Optional.of("every link ends at a stopped container") : Optional.empty();
        }

        @Override
        public void close() {
            var _ = holding(lock.readLock(), () -> {
                applied.forEach(ActiveLinkImpairment::close);
                return active.remove(this);
            });
        }
    }
}
