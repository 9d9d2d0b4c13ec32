package io.schism.core.spi.configuration;

import static io.schism.core.spi.configuration.Section.entriesOf;

import io.schism.core.spi.configuration.Section.Entry;
import io.schism.core.spi.configuration.Section.Kind;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the members among the sections of a configuration. {@link Clusters} tells whether they belong together.
 *
 * @param path the name of the file
 * @param allKeys whether all keys matter, and not only the timeouts
 */
record MemberFinder(String path, List<Section> sections, KnownKeys keys, boolean allKeys) {
    /** Keys that only a member has, and not its clients. */
    private static final Pattern MEMBER_KEY = Pattern.compile(
            "(?i:(?:etcd_)?(?:listen|initial.advertise).peer.urls)|ETCD_ELECTION_TIMEOUT|ETCD_HEARTBEAT_INTERVAL");

    /** Returns the servers and whatever else sets a timeout, or else the sections that could. Never empty. */
    List<Section> members() {
        List<Section> servers =
                sections.stream().filter(section -> section.kind == Kind.SERVER).toList();
        Set<Entry> inherited = entriesOf(servers).collect(Collectors.toSet());
        List<Section> evident = sections.stream()
                .filter(section -> section.kind == Kind.HOST || isMember(section, servers, inherited))
                .toList();
        List<Section> found = sections.stream()
                .filter(section -> evident.contains(section)
                        || (servers.isEmpty() && evident.stream().anyMatch(section::isSiblingOf)))
                .toList();
        List<Section> values =
                sections.stream().filter(section -> section.kind == Kind.VALUES).toList();
        if (found.stream().anyMatch(section -> section.kind != Kind.OTHER) || (!found.isEmpty() && values.isEmpty())) {
            // The values of another cluster count even if they set no timeout.
            boolean inValues = found.stream().anyMatch(section -> section.kind == Kind.VALUES);
            return sections.stream()
                    .filter(section -> found.contains(section)
                            || (values.contains(section)
                                    && inValues
                                    && (allKeys || section.owner.isCluster() || section.replicas > 1)))
                    .toList();
        }
        if (!values.isEmpty()) {
            // A chart can offer several stores, and run only some.
            List<Section> enabled = values.stream()
                    .filter(section -> section.references.stream().noneMatch(Section.Reference::datastore))
                    .toList();
            return enabled.stream().anyMatch(section -> section.owner.count() == Section.Count.STATED)
                    ? enabled
                    : values;
        }
        List<Section> charts =
                sections.stream().filter(section -> section.ofChart).toList();
        if (allKeys && charts.size() == 1 && keys.hasKeyInCamelCase(charts.getFirst())) {
            return charts;
        }
        Section whole = new Section(path, Kind.KEYS);
        sections.stream()
                .filter(section -> !allKeys || section.kind != Kind.OTHER)
                .forEach(whole::include);
        return List.of(whole);
    }

    private boolean isMember(Section section, List<Section> servers, Set<Entry> inherited) {
        if (servers.isEmpty() || section.kind == Kind.SERVER) {
            return keys.isOfServer(section) || keys.mentionsTimeout(section.entries);
        }
        // A server inherits the variables of the script or the container that starts it.
        List<Entry> own = section.entries.stream()
                .filter(entry -> !inherited.contains(entry))
                .toList();
        return section.kind == Kind.OTHER
                ? own.stream().anyMatch(entry -> MEMBER_KEY.matcher(entry.key()).matches())
                : keys.mentionsTimeout(own);
    }
}
