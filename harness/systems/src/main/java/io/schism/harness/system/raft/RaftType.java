package io.schism.harness.system.raft;

import io.schism.harness.environment.docker.image.Recipe;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The {@code ratis} system: the built-in key-value store based on Apache Ratis. */
public final class RaftType implements SystemType {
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
        return RaftSettings.ALL;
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
        return new RaftSystem(RaftSettings.of(options.settings()));
    }

    @Override
    public Optional<String> refusal(String program) {
        String version = String.valueOf(create().description().get("version"));
        return program.equals(version)
                ? Optional.empty()
                : Optional.of("ratis " + program + " is not available; Schism bundles only Apache Ratis " + version);
    }

    @Override
    public List<Recipe> images(List<String> programs, Consumer<String> narrator) {
        return List.of(Recipe.ofThisProgram(name()));
    }
}
