package io.schism.harness.environment.local;

import io.schism.harness.environment.Launch;
import io.schism.harness.environment.Launcher;
import io.schism.harness.environment.Site;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A system whose nodes run a command that the test supplies. */
record ScriptedSystem(Function<Site, List<String>> command) implements Launcher {
    /** Returns a system whose nodes run a shell script, with the node name in {@code $0}. */
    static ScriptedSystem shell(String script) {
        return new ScriptedSystem(
                site -> List.of("sh", "-c", script, site.node().name()));
    }

    @Override
    public Launch launch(Site site, List<Site> all) {
        return new Launch(command.apply(site), Map.of("NODE", site.node().name()));
    }
}
