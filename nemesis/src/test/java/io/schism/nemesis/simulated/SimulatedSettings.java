package io.schism.nemesis.simulated;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.SettingsControl;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The settings of a system that has one, {@code timeout}. */
final class SimulatedSettings implements SettingsControl {
    private final Map<Node, Map<String, String>> installed = new ConcurrentHashMap<>();

    @Override
    public Map<String, List<String>> variable() {
        return Map.of("timeout", List.of("1s", "3s"));
    }

    @Override
    public void install(Node node, Map<String, String> changes) {
        if (!variable().keySet().containsAll(changes.keySet())) {
            throw new FaultException("unknown setting");
        }
        installed.put(node, Map.copyOf(changes));
    }

    @Override
    public Map<String, String> installed(Node node) {
        return installed.getOrDefault(node, Map.of());
    }
}
