package io.schism.nemesis.spi.crash;

import io.schism.nemesis.control.DiskControl.FileOperation.Kind;
import io.schism.nemesis.control.DiskControl.FileOperation.Phase;

/** How a node fails at a crash point. */
public enum CrashMode {
    KILL_BEFORE(Effect.KILL, Phase.BEFORE),
    KILL_AFTER(Effect.KILL, Phase.AFTER),
    POWER_BEFORE(Effect.POWER, Phase.BEFORE),
    POWER_AFTER(Effect.POWER, Phase.AFTER),
    IO_ERROR_BEFORE(Effect.IO_ERROR, Phase.BEFORE),
    IO_ERROR_AFTER(Effect.IO_ERROR, Phase.AFTER);

    public final Effect effect;
    public final Phase phase;

    public enum Effect {
        KILL("kill"),
        POWER("power"),
        IO_ERROR("EIO");

        private final String label;

        Effect(String label) {
            this.label = label;
        }
    }

    CrashMode(Effect effect, Phase phase) {
        this.effect = effect;
        this.phase = phase;
    }

    /** Returns the name in reports, such as {@code power before}. */
    public String label() {
        return effect.label + " " + phase.id();
    }

    /** Returns whether a step can fail this way. Only a write or a sync can take effect and still return an error. */
    public boolean appliesTo(CrashPoint.Step step) {
        Kind kind = step.operation();
        if (kind == null) {
            return this == KILL_AFTER;
        }
        return this != IO_ERROR_AFTER || kind == Kind.WRITE || kind == Kind.SYNC || kind == Kind.SYNC_DIRECTORY;
    }
}
