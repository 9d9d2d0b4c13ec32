package io.schism.core.spi.plugin;

import io.schism.api.cluster.Guarantees;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Database;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.workloads.SessionWorkload;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Provides a {@link Database} that has no provider of its own, and therefore no settings.
 *
 * @param databases creates the database of each run
 */
public record PlainProvider(String name, Set<Class<?>> capabilities, Supplier<? extends Database> databases)
        implements DatabaseProvider, SystemWorkloads {
    public static PlainProvider of(Supplier<? extends Database> databases) {
        Database sample = databases.get();
        return new PlainProvider(sample.name(), sample.capabilities(), databases);
    }

    @Override
    public Database create(SystemOptions options) {
        var _ = Settings.of(parameters(), options.settings()); // rejects every --set
        return databases.get();
    }

    @Override
    public List<SessionWorkload> workloads() {
        return new ClientWorkloads(capabilities, Guarantees.UNDECLARED).workloads();
    }

    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return new ClientWorkloads(capabilities, Guarantees.UNDECLARED).nightlyWorkloads();
    }
}
