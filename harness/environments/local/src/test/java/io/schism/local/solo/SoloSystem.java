package io.schism.local.solo;

import io.schism.api.environment.LaunchSpec;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A single-node system that runs {@link SoloNode} in a JVM. */
record SoloSystem(Settings settings) implements Database {
    @Override
    public String name() {
        return "solo";
    }

    @Override
    public Map<String, String> description() {
        Map<String, String> description = new LinkedHashMap<>(Map.of("software", "solo", "version", "1"));
        description.putAll(settings.all());
        return description;
    }

    @Override
    public LaunchSpec launch(NodeConfig site, List<NodeConfig> all) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:TieredStopAtLevel=1",
                SoloNode.class.getName(),
                site.listenHost(),
                Integer.toString(site.clientPort())));
        if (settings.get(SoloProvider.JOURNAL)) {
            command.add(Path.of(site.dataDirectory(), "journal").toString());
        }
        return new LaunchSpec(command, Map.of("CLASSPATH", System.getProperty("java.class.path")));
    }

    @Override
    public boolean ready(ClientContext context) {
        try (Session session = connect(context)) {
            var unused = session.capability(KeyValue.class).orElseThrow().get("healthy");
            return true;
        } catch (StoreException silent) {
            return false;
        }
    }

    @Override
    public Set<Class<?>> capabilities() {
        return Set.of(KeyValue.class);
    }

    @Override
    public Session connect(ClientContext context) {
        return new SoloSession(context.address(), context.timeout());
    }
}
