package io.schism.harness.system.raft;

import io.schism.harness.environment.docker.image.Recipe;
import io.schism.harness.system.SystemOptions;
import io.schism.harness.system.SystemType;
import io.schism.harness.system.TestedSystem;
import io.schism.nemesis.schedule.Parameter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The key-value store on Apache Ratis that ships with Schism. */
public final class RaftType implements SystemType {
    @Override
    public String name() {
        return "ratis";
    }

    @Override
    public String summary() {
        return "A replicated key-value store on [Apache Ratis](https://ratis.apache.org) that ships with Schism: one JVM a node,"
                + " nothing to install.";
    }

    @Override
    public List<Parameter<?>> settings() {
        return RaftSettings.ALL;
    }

    @Override
    public String notes() {
        return """
                ### Known bugs of Ratis 3.3.0

                Schism found them. `./schism bugs NAME` shows those that have a name here.

                - A leader that stops hearing its followers can answer a linearizable read with an old value
                  (`ratis-linearizable-reads`). So a run of `ratis` is now and then rightly *invalid*. `--set read=logged` does not
                  have this bug.
                - Composed appends can lose entries (`ratis-composed-appends`). They are off unless `--set append=composed`.
                - Nodes that begin with first entries of their own can disagree for ever. They begin with a common one unless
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
                : Optional.of("there is no ratis " + program + "; the only version is " + version
                        + " (Apache Ratis), which comes with Schism");
    }

    @Override
    public List<Recipe> images(List<String> programs, Consumer<String> narrator) {
        return List.of(Recipe.ofThisProgram(name()));
    }
}
