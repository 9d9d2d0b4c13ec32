package io.schism.harness.system.ratis;

import io.schism.harness.environment.docker.image.ImageSpec;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The {@code ratis} system: the built-in key-value store based on Apache Ratis. */
public final class RatisType implements SystemType {
    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public String summary() {
        return "A built-in replicated key-value store based on [Apache Ratis](https://ratis.apache.org). Each node is a"
                + " JVM; there is nothing to install.";
    }

    @Override
    public List<Parameter<?>> settings() {
        return RatisSettings.ALL;
    }

    @Override
    public String notes() {
        return """
                ### Known bugs of Ratis 3.3.0

                Schism found these bugs. `./schism bugs NAME` reproduces the named ones.

                - A leader that is partitioned from its followers can serve a stale linearizable read
                  (`ratis-linearizable-reads`). A `ratis` run is therefore occasionally *invalid*. `--set read=logged` does not
                  have this bug.
                - Composed appends can lose entries (`ratis-composed-appends`). `--set append=composed` enables them.
                - Nodes that start with different first log entries can diverge permanently. They share the first entry unless you use
                  `--set bootstrap=per-node`.
                """;
    }

    @Override
    public TestedSystem create(SystemOptions options) {
        return new RatisSystem(RatisSettings.of(options.settings()));
    }

    @Override
    public Optional<String> unsupportedReason(String program) {
        String version = String.valueOf(create().description().get("version"));
        return program.equals(version)
                ? Optional.empty()
                : Optional.of("ratis " + program + " is not available; Schism bundles only Apache Ratis " + version);
    }

    @Override
    public List<ImageSpec> images(List<String> programs, Consumer<String> progress) {
        return List.of(ImageSpec.ofHarnessClassPath(name()));
    }
}
