package io.schism.harness.system.etcd;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.TestedSystem;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Creates etcd systems for tests, by default from the binary on the PATH. */
final class TestEtcd {
    private TestEtcd() {}

    /** Creates a system from a specific etcd binary, given by path or version. */
    static TestedSystem with(String program, Map<String, String> settings) {
        return new EtcdType().create(SystemOptions.local(settings, Optional.of(program)));
    }

    static TestedSystem orSkip() {
        return orSkip(Map.of());
    }

    static TestedSystem orSkip(Map<String, String> settings) {
        try {
            return with("etcd", settings);
        } catch (EnvironmentException missing) {
            return Assumptions.abort("skipped: " + missing.getMessage());
        }
    }
}
