package io.schism.lockstep.spi.engine.episode;

import io.schism.lockstep.EmbeddedServers;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.engine.cluster.SetupOptions;
import io.schism.lockstep.spi.engine.cluster.SiteTranslation;
import io.schism.lockstep.spi.engine.embedded.ApplicationServers;
import io.schism.lockstep.spi.engine.embedded.NodeLoaders;
import io.schism.lockstep.spi.engine.log.EpisodeLog.Park;
import io.schism.lockstep.spi.process.CallbackMapping;
import io.schism.lockstep.spi.process.SiteAlignment;
import io.schism.lockstep.spi.process.SiteMapping;
import java.io.IOException;
import java.util.Optional;

/**
 * Plays a script whose {@code park} steps name the sites of another build. The resulting episode keeps those names, and
 * {@link Episode#parkedLike} tells whether its threads stopped at the same places. Single-use.
 */
public final class ParkTranslation implements Stepper.Script {
    private final SiteTranslation translation;
    private final Stepper.Script script;

    /**
     * Creates a script for the target of an alignment.
     *
     * @param original an episode of its source, from whose steps the script derives
     */
    public ParkTranslation(SiteMapping alignment, Episode original, Stepper.Script script) {

        this.script = script;
        translation = new SiteTranslation(
                alignment, original.parks().stream().map(Park::stop).toList());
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
        stepper.translateSites(translation);
        script.play(stepper);
    }
}
