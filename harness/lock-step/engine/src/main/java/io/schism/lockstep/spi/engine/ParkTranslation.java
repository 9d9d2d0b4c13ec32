package io.schism.lockstep.spi.engine;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.process.CallbackMapping;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import io.schism.lockstep.spi.process.SiteAlignment;
import io.schism.lockstep.spi.process.SiteMapping;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Plays a script whose {@code park} steps name the sites of another build. The resulting episode keeps those names, and
 * {@link Episode#parkedLike} tells whether its threads stopped at the same places. Single-use.
 */
public final class ParkTranslation implements Stepper.Script {

    private final SiteMapping alignment;
    private final Stepper.Script script;

    /** The stops of the original episode that no step has been translated to yet. */
    private final List<Stop> remaining;

    /** The stop that each armed site is meant to repeat. */
    private final Map<NodeSite, Stop> intended = new HashMap<>();

    private record NodeSite(Node node, String site) {}

    /**
     * Creates a script for the target of an alignment.
     *
     * @param original an episode of its source, from whose steps the script derives
     */
    public ParkTranslation(SiteMapping alignment, Episode original, Stepper.Script script) {
        this.alignment = alignment;
        this.script = script;
        remaining = original.parks().stream().map(Episode.Park::stop).collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the alignment of two builds, or of an application and its control; empty if threads cannot be parked. */
    public static Optional<SiteMapping> align(LockStep.Servers source, LockStep.Servers target) {
        if (source instanceof ApplicationServers application) {
            return Optional.of(new CallbackMapping(application.preemptedClasses()));
        }
        if (source instanceof EmbeddedServers from && target instanceof EmbeddedServers to) {
            return Optional.of(new SiteAlignment(NodeLoaders.create(from), NodeLoaders.create(to)));
        }
        return Optional.empty();
    }

    @Override
    public SetupOptions setup() {
        return script.setup();
    }

    @Override
    public void play(Stepper stepper) throws IOException {
        stepper.cluster.threads.translation = this;
        script.play(stepper);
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
