package io.schism.sofajraft.spi;

import io.schism.api.application.Application;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The system {@code sofajraft}, whose nodes run {@link JraftKeyValue}. */
public final class JraftStore extends JraftCluster {
    @Override
    public String name() {
        return JraftLibrary.NAME;
    }

    @Override
    protected Map<String, String> settings() {
        return Map.of(JraftKeyValue.READ, "index", JraftKeyValue.ELECTION_MS, "3000");
    }

    @Override
    public Application<?> configured(UnaryOperator<String> settings) {
        return JraftKeyValue.configured(settings);
    }

    @Override
    public Map<String, String> timeoutSettings(Duration timeout) {
        return Map.of(JraftKeyValue.ELECTION_MS, Long.toString(timeout.toMillis()));
    }

    @Override
    List<String> jvmOptions() {
        return List.of(
                "-Xmx192m",
                JraftNode.option(JraftKeyValue.READ, setting(JraftKeyValue.READ)),
                JraftNode.option(JraftKeyValue.ELECTION_MS, setting(JraftKeyValue.ELECTION_MS)));
    }

    @Override
    protected List<String> snapshotFiles() {
        return List.of("glob:snapshot/snapshot_*/" + BuiltInMachine.SNAPSHOT_FILE);
    }
}
