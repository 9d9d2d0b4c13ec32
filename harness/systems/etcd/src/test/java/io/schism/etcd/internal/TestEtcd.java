package io.schism.etcd.internal;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Creates etcd systems for tests, by default from the binary on the PATH. */
public final class TestEtcd {
    private TestEtcd() {}

    /** Creates a system from a specific etcd binary, given by path or version. */
    public static Database with(String program, Map<String, String> settings) {
        return new EtcdProvider().create(SystemOptions.local(settings, Optional.of(program)));
    }

    static Database orSkip() {
        return orSkip(Map.of());
    }

    public static Database orSkip(Map<String, String> settings) {
        try {
            return with("etcd", settings);
        } catch (EnvironmentException missing) {
            return Assumptions.abort("skipped: " + missing.getMessage());
        }
    }
}
