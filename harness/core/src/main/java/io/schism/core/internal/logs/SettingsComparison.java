package io.schism.core.internal.logs;

import io.schism.api.spi.system.LoggedSettings;
import io.schism.base.spi.text.Formats;
import io.schism.results.spi.logs.MergedLog;
import io.schism.results.spi.logtext.LogFile;
import io.schism.results.spi.result.Omission;
import io.schism.results.spi.result.ScopeItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares the settings of a test with those that its nodes have logged.
 *
 * @param compared the settings that a node has logged, with any value
 * @param unlogged the other settings
 * @param differences a clause for each other value that nodes have logged
 */
public record SettingsComparison(SortedSet<String> compared, SortedSet<String> unlogged, List<String> differences) {
    private static final String SCOPE_ID = "the settings that the servers log";
    private static final long START_BYTES = 1 << 20;

    /**
     * Reads the logs under {@code nodes/NODE/} of a run directory. Returns empty if the test configures no node.
     *
     * @param initial the nodes with which the run has started; one that joins may run another version
     */
    public static Optional<SettingsComparison> of(LoggedSettings system, Path run, List<String> initial) {
        Map<String, String> intended = system.intendedSettings();
        if (intended.isEmpty()) {
            return Optional.empty();
        }
        SortedSet<String> compared = new TreeSet<>();
        Map<String, List<String>> nodesByDifference = new LinkedHashMap<>();
        Map<String, Map<String, String>> byNode = loggedByNode(system, run);
        byNode.keySet().retainAll(initial);
        byNode.forEach((node, logged) -> intended.forEach((name, value) -> {
            String actual = logged.get(name);
            if (actual != null) {
                compared.add(name);
                if (!system.isSameValue(value, actual)) {
                    nodesByDifference
                            .computeIfAbsent(name + "=" + actual + " instead of " + value, _ -> new ArrayList<>())
                            .add(node);
                }
            }
        }));
        SortedSet<String> unlogged = new TreeSet<>(intended.keySet());
        unlogged.removeAll(compared);
        return Optional.of(new SettingsComparison(
                compared,
                unlogged,
                nodesByDifference.entrySet().stream()
                        .map(each -> String.join(", ", each.getValue()) + " ran with " + each.getKey())
                        .toList()));
    }

    private static Map<String, Map<String, String>> loggedByNode(LoggedSettings system, Path run) {
        Map<String, Map<String, String>> byNode = new TreeMap<>();
        Path nodes = run.resolve("nodes");
        for (Path file : MergedLog.files(nodes, new ArrayList<>())) {
            List<String> lines = new ArrayList<>();
            try {
                LogFile.following(file).poll(START_BYTES, lines::add);
            } catch (IOException unreadable) {
                continue; // NodeLogScan reports the file
            }
            Map<String, String> logged = system.loggedSettings(lines);
            if (!logged.isEmpty()) {
                byNode.putIfAbsent(nodes.relativize(file).getName(0).toString(), logged);
            }
        }
        return byNode;
    }

    /** Returns why the run has not tested its settings; empty if no node has logged another value. */
    public Optional<String> problem() {
        return differences.isEmpty()
                ? Optional.empty()
                : Optional.of("the test's settings were not in force: " + String.join("; ", differences)
                        + "; remove a setting that this release ignores, or see what the image or the program adds");
    }

    /** Returns its part of the run's scope. */
    public ScopeItem scope() {
        return compared.isEmpty()
                ? ScopeItem.leftOut(ScopeItem.Kind.DATA, SCOPE_ID, Omission.Cause.TARGET, "no node has logged them")
                : ScopeItem.checked(ScopeItem.Kind.DATA, SCOPE_ID, compared.size());
    }

    /** Returns what was compared, as a line of progress. */
    public String describe() {
        return Formats.count(compared.size(), "setting") + " compared with the servers' logs"
                + (unlogged.isEmpty() ? "" : "; not logged: " + String.join(", ", unlogged));
    }
}
