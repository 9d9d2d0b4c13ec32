package io.schism.local.solo;

import io.schism.api.spi.system.Settings;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.nemesis.plan.Parameter;
import java.util.List;

/** A minimal external system. It needs only this package and an entry in {@code META-INF/services}. */
public final class SoloProvider implements DatabaseProvider {
    static final Parameter<Boolean> JOURNAL =
            Parameter.onOff("journal", true, "Append each write to a journal before acknowledging it.");

    @Override
    public String name() {
        return "solo";
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(JOURNAL);
    }

    @Override
    public Database create(SystemOptions options) {
        return new SoloSystem(Settings.of(parameters(), options.settings()));
    }
}
