package io.schism.nemesis.simulated;

import io.schism.nemesis.control.NameControl;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Simulates a resolver, at which the first node fails twice during each outage. */
public final class SimulatedNames implements NameControl {
    private final List<Node> nodes;
    private final Set<HiddenNames> active = ConcurrentHashMap.newKeySet();
    private volatile long lookups = 2;
    private volatile boolean ignoring;

    SimulatedNames(List<Node> nodes) {
        this.nodes = nodes;
    }

    /** Makes the nodes do without names. */
    public void useAddresses() {
        lookups = 0;
    }

    SimulatedNames ignoringCalls() {
        ignoring = true;
        return this;
    }

    /** Returns whether every name resolves. */
    public boolean clean() {
        return active.isEmpty();
    }

    @Override
    public Optional<String> unsupportedReason() {
        return Optional.empty();
    }

    @Override
    public HiddenNames hide(List<Node> hidden) {
        HiddenNames outage = new HiddenNames() {
            @Override
            public Lookup lookUp(Node node) {
                List<String> names = List.of("store-" + node);
                return ignoring || !active.contains(this)
                        ? new Lookup(nodes.getFirst(), List.of(), names)
                        : new Lookup(nodes.getFirst(), names, List.of());
            }

            @Override
            public Map<Node, Long> failedLookups() {
                return Map.of(nodes.getFirst(), lookups);
            }

            @Override
            public void close() {
                active.remove(this);
            }
        };
        active.add(outage);
        return outage;
    }
}
