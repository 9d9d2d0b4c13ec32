package io.schism.harness.system.solo;

import io.schism.harness.system.Settings;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import java.util.List;

/** A minimal external system. It needs only this package and an entry in {@code META-INF/services}. */
public final class SoloType implements SystemType {
    static final Parameter<Boolean> JOURNAL =
            Parameter.onOff("journal", true, "Append each write to a journal before acknowledging it.");

    @Override
    public String name() {
        return "solo";
    }

    @Override
    public String summary() {
        return "A single-node in-memory key-value store.";
    }

    @Override
    public List<Parameter<?>> settings() {
        return List.of(JOURNAL);
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        return new SoloSystem(Settings.of(settings(), options.settings()));
    }
}
