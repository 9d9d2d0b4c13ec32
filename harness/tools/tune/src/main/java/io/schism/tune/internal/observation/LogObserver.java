package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.core.spi.configuration.Platform;
import io.schism.tune.internal.observation.LogSources.Source;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the member that wrote each line about one Raft group, and what happened. Single use; not thread-safe. */
final class LogObserver {
    private final List<Source> sources;
    private final Set<String> ids = new HashSet<>();
    private final Map<String, String> namesById = new HashMap<>();

    LogObserver(List<Source> sources) {
        this.sources = sources;
    }

    ClusterLogs observe(String system, TimeoutModel model, String group, ClusterLogs.OtherFiles others)
            throws IOException {
        nameMembers();
        Map<String, List<Period>> periods = new TreeMap<>();
        List<Entry<LogEvent>> entries = new ArrayList<>();
        List<Source> mixed = new ArrayList<>();
        for (Source source : sources) {
            List<String> writers = writers(source);
            boolean oneWriter = writers.size() == 1 && !source.interleaving.hasSeveralWriters();
            if (!oneWriter && isMixed(source, writers)) {
                mixed.add(source);
            }
            for (String writer : writers) {
                source.period.ifPresent(periods.computeIfAbsent(writer, name -> new ArrayList<>())::add);
            }
            for (Entry<LogEvent> entry : source.entries.values()) {
                String member = oneWriter ? writers.get(0) : name(entry.member());
                entries.add(entry.with(member, entry.time()));
            }
        }
        LogTimeline timeline = new LogTimeline(entries, model);
        List<ClusterLogs.Member> members = new ArrayList<>();
        periods.forEach((name, parts) ->
                members.add(timeline.member(name, parts.stream().reduce(Period::with))));
        requireOneCluster(timeline, members);
        Elections elections = new Elections(timeline, namesById);
        List<ClusterLogs.Election> explained = elections.explain();
        LogFindings findings = new LogFindings(new Incidents(timeline, members, explained, this::name));
        return new ClusterLogs(
                system,
                group,
                deployment(model),
                platform(),
                members,
                timeline.voters(),
                timeline.stalls(explained),
                elections.leaders(),
                explained,
                elections.reconnections().size(),
                elections.inconsistentTerms(),
                sources.stream().anyMatch(source -> source.verbose),
                sources.stream().flatMap(source -> source.unparsed.stream()).toList(),
                others,
                new ClusterLogs.Mixed(
                        mixed.stream().map(source -> source.file).distinct().toList(),
                        mixed.stream()
                                .flatMap(source -> lastSettings(source, timeline))
                                .distinct()
                                .toList()),
                findings.find(elections.reconnections()),
                findings.effects());
    }

    /** Returns whether a source with several writers has lines that belong to none of them in particular. */
    private boolean isMixed(Source source, List<String> writers) {
        // A member that was replaced keeps its name, and gets a new ID.
        boolean replaced =
                source.aliases().stream().filter(alias -> !ids.contains(alias)).count() == 1;
        return source.interleaving.hasSeveralWriters()
                || (!replaced
                        && source.entries.values().stream().anyMatch(entry -> !writers.contains(name(entry.member()))));
    }

    /** Returns the last setting under each name in a mixed source. Of those without a name, takes one per writer. */
    private Stream<ClusterLogs.Setting> lastSettings(Source source, LogTimeline timeline) {
        Map<String, List<Entry<LogEvent>>> byName = source.entries.values().stream()
                .filter(entry -> entry.event() instanceof LogEvent.ElectionTimeout)
                .sorted(Comparator.comparing(Entry<LogEvent>::time).reversed())
                .collect(Collectors.groupingBy(entry -> name(entry.member()), TreeMap::new, Collectors.toList()));
        return byName.entrySet().stream()
                .flatMap(named -> named.getValue().stream()
                        .limit(named.getKey().isEmpty() ? writers(source).size() : 1)
                        .flatMap(entry -> timeline.setting(named.getKey(), entry.time()).stream()));
    }

    private Optional<Platform> platform() {
        List<Platform> shown = sources.stream()
                .flatMap(source -> source.platform.stream())
                .distinct()
                .toList();
        return shown.size() == 1 ? Optional.of(shown.getFirst()) : Optional.empty();
    }

    /** Returns the deployment that most lines name. */
    private Optional<DeploymentProfile> deployment(TimeoutModel model) {
        ToLongFunction<DeploymentProfile> lines = deployment -> sources.stream()
                .mapToLong(source -> source.linesByDeployment.getOrDefault(deployment, 0L))
                .sum();
        return model.deployments().stream()
                .filter(deployment -> lines.applyAsLong(deployment) > 0)
                .max(Comparator.comparingLong(lines));
    }

    /** Compares only the last ID of each member, because restoring a backup changes it. */
    private static void requireOneCluster(LogTimeline timeline, List<ClusterLogs.Member> members) throws IOException {
        Map<String, List<String>> byCluster = new TreeMap<>();
        for (ClusterLogs.Member member : members) {
            timeline.last(member.name(), LogEvent.ClusterId.class, Instant.MAX)
                    .ifPresent(line -> byCluster
                            .computeIfAbsent(line.event().id(), id -> new ArrayList<>())
                            .add(member.name()));
        }
        if (byCluster.size() > 1) {
            throw new IOException("the members belong to " + byCluster.size() + " clusters, " + byCluster.values()
                    + "; pass the logs of one");
        }
    }

    /** Names each ID after the only name that is logged beside it, or else after its host, pod or file. */
    private void nameMembers() {
        sources.stream()
                .flatMap(source -> source.identities.stream())
                .forEach(identity -> identity.id().ifPresent(id -> {
                    ids.add(id);
                    identity.name().ifPresent(name -> namesById.put(id, name));
                }));
        Map<String, String> fallbacks = new TreeMap<>();
        for (Source source : sources) {
            List<String> own = source.aliases().stream().filter(ids::contains).toList();
            List<String> names = source.aliases().stream()
                    .filter(alias -> !ids.contains(alias))
                    .toList();
            if (source.interleaving.hasSeveralWriters()) {
                continue;
            }
            if (own.size() == 1 && names.size() == 1) {
                namesById.putIfAbsent(own.get(0), names.get(0));
            } else if (own.size() == 1) {
                List<String> related = relatedAliases(source)
                        .filter(alias -> !ids.contains(alias))
                        .toList();
                fallbacks.putIfAbsent(own.get(0), related.size() == 1 ? related.get(0) : shortName(source));
            }
        }
        fallbacks.forEach((id, name) -> namesById.putIfAbsent(id, namesById.containsValue(name) ? id : name));
        ids.forEach(id -> namesById.putIfAbsent(id, id));
    }

    /** Returns the members that wrote a source. One that names none continues the others of its family. */
    private List<String> writers(Source source) {
        List<String> aliases =
                (source.aliases().isEmpty() ? relatedAliases(source) : source.aliases().stream()).toList();
        // Among several IDs, a name that is linked to none would count its member twice.
        boolean merged = aliases.stream().filter(ids::contains).count() > 1;
        return aliases.isEmpty()
                ? List.of(shortName(source))
                : aliases.stream()
                        .filter(alias -> !merged || ids.contains(alias))
                        .map(this::name)
                        .distinct()
                        .toList();
    }

    private Stream<String> relatedAliases(Source source) {
        return sources.stream()
                .filter(other -> other.key.family().equals(source.key.family()))
                .flatMap(other -> other.aliases().stream())
                .distinct();
    }

    private String shortName(Source source) {
        String name = source.key.family().substring(source.key.family().lastIndexOf('/') + 1);
        boolean ambiguous = sources.stream()
                .anyMatch(other -> other.key.family().endsWith("/" + name)
                        && !other.key.family().equals(source.key.family()));
        return ambiguous ? source.key.family() : name;
    }

    private String name(String alias) {
        return namesById.getOrDefault(alias, alias);
    }
}
