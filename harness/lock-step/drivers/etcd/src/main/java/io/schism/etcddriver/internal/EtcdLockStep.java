package io.schism.etcddriver.internal;

import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SettingSpace;
import io.schism.api.system.SystemOptions;
import io.schism.etcd.spi.server.EtcdBuilds;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.LockStepProvider;
import java.util.Map;
import java.util.Optional;

/** Adds lock-step to {@code --system etcd}. Thread-safe. */
public final class EtcdLockStep implements LockStepProvider {
    @Override
    public Optional<LockStep> forSystem(DatabaseProvider system) {
        return system instanceof EtcdBuilds builds ? Optional.of(new OfBuilds(builds)) : Optional.empty();
    }

    private record OfBuilds(EtcdBuilds builds) implements LockStep {
        @Override
        public SettingSpace lockStepSettings(Map<String, String> explicit) {
            return SteppedEtcd.variants();
        }

        @Override
        public Servers lockStep(SystemOptions options) {
            return new SteppedEtcd(builds, options);
        }
    }
}
