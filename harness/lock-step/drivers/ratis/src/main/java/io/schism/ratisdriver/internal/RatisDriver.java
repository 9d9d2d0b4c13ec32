package io.schism.ratisdriver.internal;

import io.schism.api.application.Application;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStepProvider;
import io.schism.nemesis.plan.Parameter;
import io.schism.ratis.spi.cluster.ApplicationDefaults;
import io.schism.ratis.spi.cluster.ApplicationOnRatis;
import io.schism.ratis.spi.cluster.RatisCluster;
import io.schism.ratis.spi.cluster.RatisSettings;
import io.schism.ratis.spi.cluster.StoreOnRatis;
import io.schism.ratis.spi.node.RatisConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Adds lock-step to the {@code ratis} system, and to every application on Ratis. Thread-safe. */
public final class RatisDriver implements LockStepProvider {
    @Override
    public Optional<LockStep> forSystem(DatabaseProvider system) {
        if (system instanceof StoreOnRatis store) {
            return Optional.of(new OfStore(store));
        }
        return system instanceof ApplicationOnRatis application
                ? Optional.of(new OfApplication(application))
                : Optional.empty();
    }

    /** Validates all {@code --set} values at once, so that a hint lists every setting, and returns the driver's. */
    private static Settings usage(DatabaseProvider system, List<Parameter<?>> own, SystemOptions options) {
        Settings all = Settings.of(
                Stream.concat(system.parameters().stream(), own.stream()).toList(), options.settings());
        return Settings.of(LibraryUsage.ALL, LibraryUsage.own(all.all()));
    }

    private static SystemOptions withoutUsage(SystemOptions options) {
        return new SystemOptions(
                LibraryUsage.others(options.settings()),
                options.program(),
                options.workload(),
                options.containers(),
                options.image(),
                options.versionsChange(),
                options.progress());
    }

    private record OfStore(StoreOnRatis system) implements LockStep {
        @Override
        public List<Parameter<?>> lockStepParameters() {
            return LibraryUsage.ALL;
        }

        @Override
        public SettingSpace lockStepSettings(Map<String, String> explicit) {
            RatisCluster usual = system.cluster(SystemOptions.local(Map.of(), Optional.empty()));
            return SteppedVariations.of(
                    system.declaredProperties(), RatisConfiguration.properties(SteppedRatis.optionsOf(usual)));
        }

        @Override
        public Servers lockStep(SystemOptions options) {
            Settings usage = usage(system, lockStepParameters(), options);
            return new SteppedRatis(system.cluster(withoutUsage(options)), usage, true);
        }
    }

    private record OfApplication(ApplicationOnRatis system) implements LockStep {
        /** Every start allocates a buffer for the largest entry, and lock-step starts many servers per second. */
        private static final OptionalInt MAX_ENTRY_MEBIBYTES = OptionalInt.of(1);

        private static final ApplicationDefaults DEFAULTS = new ApplicationDefaults(
                Map.of(
                        RatisSettings.SNAPSHOT_THRESHOLD.name(), "10",
                        RatisSettings.ELECTION_TIMEOUT.name(), "300ms",
                        RatisSettings.STEP_DOWN_WAIT.name(), "0ms"),
                MAX_ENTRY_MEBIBYTES);

        @Override
        public List<Parameter<?>> lockStepParameters() {
            return LibraryUsage.OF_APPLICATION;
        }

        @Override
        public List<String> lockStepDeviations(Map<String, String> settings) {
            return system.deviations(LibraryUsage.others(settings), DEFAULTS);
        }

        @Override
        public Optional<Application<?>> steppedApplication() {
            return Optional.of(system.application());
        }

        @Override
        public Servers lockStep(SystemOptions options) {
            Settings usage = usage(system, lockStepParameters(), options);
            return new SteppedRatis(system.cluster(withoutUsage(options), DEFAULTS), usage, false);
        }
    }
}
