package io.schism.core.spi.configuration;

import io.schism.base.spi.text.InputLimit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An inventory of Ansible, in which a host has its own variables and those of its groups. Not thread-safe. */
final class Inventory {
    private static final String ALL = "all";
    private static final Set<String> GROUP_KEYS = Set.of("hosts", "vars", "children");
    private static final Pattern HEADER = Pattern.compile("\\[([\\w.-]+)(?::(vars|children))?]\\s*(?:[#;].*)?");
    private static final Pattern RANGE = Pattern.compile("\\[(\\d{1,4}):(\\d{1,4})]");

    /** The groups that are named after the program, but whose hosts are no members, or not yet. */
    private static final String OTHER_ROLE = "(?i).*(?:client|prox|backup|gateway).*|(?:new|add|broken)[-_].*";

    private static final class Group {
        final Set<String> hosts = new LinkedHashSet<>();
        final Set<String> children = new LinkedHashSet<>();
        final Map<Object, Object> variables = new LinkedHashMap<>();
    }

    private final Map<String, Group> groups = new LinkedHashMap<>();
    private final Map<String, Map<Object, Object>> hosts = new LinkedHashMap<>();

    private Inventory() {}

    /** Parses the INI form; empty if the text is something else. */
    static Optional<Inventory> ofIni(String text, String program) {
        String host = "(?!export |env |set |local |declare |readonly )[\\w.:\\[\\]-]+";
        if (!Pattern.compile("(?m)^(?:\\[[\\w.-]+:(?:vars|children)]|\\[[\\w.-]*" + program + "[\\w.-]*]\\s+" + host
                        + "(?: *$| +\\w+=)|" + host + " +(?:ansible|" + program + ")_\\w+=)")
                .matcher(text.replaceAll("(?m)^\\s*[#;].*", ""))
                .find()) {
            return Optional.empty();
        }
        Inventory inventory = new Inventory();
        String group = "ungrouped";
        String part = null;
        for (String line : text.lines().map(String::strip).toList()) {
            Matcher header = HEADER.matcher(line);
            List<String> words = line.startsWith(";") ? List.of() : ShellWords.words(line);
            if (header.matches()) {
                group = header.group(1);
                part = header.group(2);
                continue;
            }
            if (words.isEmpty()) {
                continue;
            }
            if ("children".equals(part)) {
                inventory.group(group).children.add(words.get(0));
            } else if ("vars".equals(part)) {
                inventory.group(group).variables.putAll(assignments(List.of(String.join(" ", words))));
            } else {
                inventory.addHost(group, words.get(0), assignments(words.subList(1, words.size())));
            }
        }
        return Optional.of(inventory).filter(found -> !found.hosts.isEmpty());
    }

    /** Reads the YAML form; empty if the document is something else. */
    static Optional<Inventory> ofYaml(@Nullable Object document) {
        if (!map(document).values().stream()
                .allMatch(group -> group instanceof Map<?, ?> keys && GROUP_KEYS.containsAll(names(keys.keySet())))) {
            return Optional.empty();
        }
        Inventory inventory = new Inventory();
        inventory.addGroups(map(document));
        return Optional.of(inventory).filter(found -> !found.hosts.isEmpty());
    }

    /**
     * Returns the variables by host, for each group that is named after the program, or else for all hosts. Of groups
     * that share a host, only the one with the program's own name or the largest counts.
     */
    Map<String, Map<String, Map<Object, Object>>> clusters(String program) {
        Map<String, Map<String, Map<Object, Object>>> clusters = new LinkedHashMap<>();
        Set<String> seen = new HashSet<>();
        groups.keySet().stream()
                .filter(name -> name.contains(program) && !name.matches(OTHER_ROLE))
                .sorted(Comparator.<String, Boolean>comparing(name -> !name.equals(program))
                        .thenComparing(name -> -hostsOf(name).size()))
                .forEach(name -> {
                    Set<String> members = hostsOf(name);
                    if (!members.isEmpty() && Collections.disjoint(members, seen)) {
                        clusters.put(name, variables(members));
                    }
                    seen.addAll(members);
                });
        return clusters.isEmpty() ? Map.of(ALL, variables(hosts.keySet())) : clusters;
    }

    private Map<String, Map<Object, Object>> variables(Set<String> members) {
        Map<String, Map<Object, Object>> variables = new LinkedHashMap<>();
        members.forEach(host -> variables.put(host, new LinkedHashMap<>()));

        // A child overrides its parents, and of two other groups the later name wins.
        Map<String, Integer> ancestors = new HashMap<>(Map.of(ALL, Integer.MIN_VALUE));
        groups.keySet().forEach(name -> descendants(name).forEach(child -> ancestors.merge(child, 1, Integer::sum)));
        groups.keySet().stream()
                .sorted(Comparator.<String>comparingInt(name -> ancestors.getOrDefault(name, 0))
                        .thenComparing(Comparator.naturalOrder()))
                .forEach(name -> hostsOf(name).stream()
                        .map(variables::get)
                        .filter(own -> own != null)
                        .forEach(own -> own.putAll(group(name).variables)));
        variables.forEach((host, own) -> own.putAll(hosts.getOrDefault(host, Map.of())));
        return variables;
    }

    /** Returns the number of hosts that a name such as {@code cp[1:3]} stands for. */
    static int count(String host) {
        Matcher range = RANGE.matcher(host);
        return range.find() ? Integer.parseInt(range.group(2)) - Integer.parseInt(range.group(1)) + 1 : 1;
    }

    private void addGroups(Map<?, ?> definitions) {
        definitions.forEach((key, definition) -> {
            String name = String.valueOf(key);
            Map<?, ?> children = map(map(definition).get("children"));
            group(name).variables.putAll(map(map(definition).get("vars")));
            group(name).children.addAll(names(children.keySet()));
            map(map(definition).get("hosts")).forEach((host, own) -> addHost(name, String.valueOf(host), map(own)));
            addGroups(children);
        });
    }

    private void addHost(String group, String host, Map<?, ?> variables) {
        group(group).hosts.add(host);
        hosts.computeIfAbsent(host, any -> new LinkedHashMap<>()).putAll(variables);
        ConfigurationParser.require(InputLimit.CONFIGURATION_PARTS, hosts.size() + groups.size());
    }

    private Group group(String name) {
        ConfigurationParser.require(InputLimit.CONFIGURATION_PARTS, groups.size());
        return groups.computeIfAbsent(name, any -> new Group());
    }

    private Set<String> hostsOf(String group) {
        Set<String> found = new LinkedHashSet<>(group.equals(ALL) ? hosts.keySet() : Set.of());
        descendants(group).forEach(name -> found.addAll(group(name).hosts));
        return found;
    }

    /** Returns a group and those below it. */
    private Set<String> descendants(String group) {
        Set<String> found = new LinkedHashSet<>(List.of(group));
        List<String> pending = new ArrayList<>(found);
        while (!pending.isEmpty()) {
            group(pending.removeLast()).children.stream()
                    .filter(child -> groups.containsKey(child) && found.add(child))
                    .forEach(pending::add);
        }
        return found;
    }

    private static Map<String, String> assignments(List<String> words) {
        Map<String, String> values = new LinkedHashMap<>();
        words.stream()
                .map(word -> word.split("=", 2))
                .filter(sides -> sides.length == 2)
                .forEach(sides -> values.put(sides[0].strip(), sides[1].strip()));
        return values;
    }

    private static List<String> names(Collection<?> keys) {
        return keys.stream().map(String::valueOf).toList();
    }

    private static Map<?, ?> map(@Nullable Object node) {
        return node instanceof Map<?, ?> map ? map : Map.of();
    }
}
