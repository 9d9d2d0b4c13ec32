package io.schism.lockstep.spi.engine.cluster;

import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import io.schism.lockstep.spi.process.SiteMapping;
import io.schism.nemesis.control.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates the {@code park} steps of one episode, which name the sites of another build. Single-use. */
public final class SiteTranslation {
    private final SiteMapping alignment;

    /** The stops of the original episode that no step has been translated to yet. */
    private final List<Stop> remaining;

    /** The stop that each armed site is meant to repeat. */
    private final Map<NodeSite, Stop> intended = new HashMap<>();

    private record NodeSite(Node node, String site) {}

    /** Creates a translation to the target of an alignment, given the stops in an episode of its source. */
    public SiteTranslation(SiteMapping alignment, List<Stop> original) {
        this.alignment = alignment;
        remaining = new ArrayList<>(original);
    }

    /** Translates a step. The original stop may be that of another node, because variants of a schedule swap nodes. */
    Trap trapFor(Node node, String site, int skip) {
        Optional<Stop> original = remaining.stream()
                .filter(stop -> stop.name().equals(site) && stop.skip() == skip)
                .findFirst();
        if (original.isEmpty()) {
            // An earlier step with the same text may have taken the stop without reaching it.
            Stop unreached = intended.get(new NodeSite(node, site));
            if (unreached != null && unreached.skip() == skip) {
                return alignment.translate(unreached);
            }
            return alignment.translate(site, skip);
        }
        remaining.remove(original.get());
        intended.put(new NodeSite(node, site), original.get());
        return alignment.translate(original.get());
    }

    /** Returns the original stop that a stop repeats; empty if it is at another place. */
    Optional<Stop> originalOf(Node node, Stop stop) {
        return Optional.ofNullable(intended.remove(new NodeSite(node, stop.name())))
                .filter(original -> alignment.isSamePlace(original.arrival(), stop.arrival()));
    }
}
