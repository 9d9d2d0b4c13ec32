package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.checkers.spi.Formats;
import io.schism.tune.internal.input.LogEnvelopes;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lets the systems interpret log messages, and finds the member that wrote each. Single use; not thread-safe. */
final class LogObserver {
    private static final Pattern ROTATION = Pattern.compile(
            "(?:/\\d+(?=\\.log)|[-._]previous|[-._]\\d{4}-?\\d\\d-?\\d\\d[^/]*?)?(?:\\.(?:log|txt|json|csv|gz)[^/]*)?$");
    /** Fragments of messages about stalls and elections, and encoded text. Banners and markers have neither. */
    private static final Pattern RELEVANT = Pattern.compile(
            "at term|\\[term|fdatasync|sync duration|out heartbeat|pause in|\\btook\\b|[A-Za-z0-9+/]{80}");
    /** The formats of Kubernetes and k3s, which share a log with an embedded etcd. */
    private static final Pattern FOREIGN = Pattern.compile("[IWEF]\\d{4} [\\d:.]++ |time=\"|Trace\\[\\d");
    /** Binary data, or a JSON record that lacks its beginning or ends before its message does. */
    private static final Pattern DAMAGED =
            Pattern.compile("[^\\x00-\\x08\\x{FFFD}]*+.|\\{(?!.*\\}$)(?!.*\"msg\":\"[^\"]*\")|[^{]*\":\"");

    /** The fields of a structured line that precede its message. */
    private static final Pattern PREAMBLE = Pattern.compile("^\\{.*?\"msg\":");

    private static final int MAX_QUOTE_LENGTH = 160;

    /** The messages of one origin in one file. */
    private static final class Source {
        /** The origin, or else the path without the suffixes of log rotation. */
        final String family;
        /** The IDs and names by which its writers call themselves. */
        final Set<String> aliases = new TreeSet<>();

        final List<Entry<LogEvent>> entries = new ArrayList<>();
        /** The writer, time and event of each symptom among the entries. */
        final Set<List<Object>> symptoms = new HashSet<>();

        final List<String> unparsed = new ArrayList<>();
        Optional<Period> period = Optional.empty();
        boolean recognized;

        Source(String family) {
            this.family = family;
        }
    }

    private final Map<String, TimeoutModel> systems;
    private final Map<String, Long> linesBySystem = new TreeMap<>();
    private final List<Source> sources = new ArrayList<>();
    private final Set<String> ids = new HashSet<>();
    private final Map<String, String> namesById = new HashMap<>();
    /** The text of each line with an event, by {@code FILE:LINE}. */
    private final Map<String, String> lines = new HashMap<>();

    private boolean verbose;

    LogObserver(Map<String, TimeoutModel> systems) {
        this.systems = systems;
    }

    ClusterLogs read(List<Path> files) throws IOException {
        List<String> ignored = new ArrayList<>();
        List<String> unparsed = new ArrayList<>();
        for (Path file : files) {
            Map<String, Source> byOrigin = new TreeMap<>();
            String stem = ROTATION.matcher(file.toString()).replaceFirst("");
            LogEnvelopes.read(file, message -> {
                String family = message.origin().isEmpty() ? stem : message.origin();
                accept(byOrigin.computeIfAbsent(family, Source::new), message, file + ":" + message.number());
            });
            if (sources.addAll(byOrigin.values().stream()
                    .filter(source -> source.recognized)
                    .toList())) {
                byOrigin.values().forEach(source -> unparsed.addAll(source.unparsed));
            } else if (!byOrigin.isEmpty()) {
                ignored.add(file.toString());
            }
        }
        if (sources.isEmpty()) {
            throw new IOException("no line in " + Formats.count(files.size(), "file") + " looks like a log of "
                    + String.join(" or ", systems.keySet()) + "; pass the logs of the members, or set --pause instead");
        }
        String system = Collections.max(linesBySystem.entrySet(), Map.Entry.comparingByValue())
                .getKey();
        nameMembers();
        Map<String, List<Period>> periods = new TreeMap<>();
        List<Entry<LogEvent>> entries = new ArrayList<>();
        for (Source source : sources) {
            List<String> writers = writers(source);
            for (String writer : writers) {
                source.period.ifPresent(periods.computeIfAbsent(writer, name -> new ArrayList<>())::add);
            }
            for (Entry<LogEvent> entry : source.entries) {
                String member = writers.size() == 1 ? writers.get(0) : name(entry.member());
                entries.add(new Entry<>(member, entry.time(), entry.event(), entry.source()));
            }
        }
        LogTimeline timeline = new LogTimeline(entries, Objects.requireNonNull(systems.get(system)));
        List<ClusterLogs.Member> members = new ArrayList<>();
        periods.forEach((name, parts) ->
                members.add(timeline.member(name, parts.stream().reduce(Period::with))));
        requireOneCluster(timeline, members);
        Elections elections = new Elections(timeline, namesById);
        List<ClusterLogs.Election> explained = elections.explain();
        return new ClusterLogs(
                system,
                members,
                timeline.voters(),
                timeline.stalls(explained),
                elections.leaders(),
                explained,
                elections.reconnections().size(),
                elections.inconsistentTerms(),
                verbose,
                unparsed,
                ignored,
                new LogFindings(timeline, explained, this::name, location -> quote(lines.getOrDefault(location, "")))
                        .find(members, elections.reconnections()));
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

    private static String quote(String line) {
        String text = PREAMBLE.matcher(line).replaceFirst("{…").replaceAll("\\p{Cc}", " ");
        return text.length() <= MAX_QUOTE_LENGTH ? text : text.substring(0, MAX_QUOTE_LENGTH) + "…";
    }

    private void accept(Source source, LogEnvelopes.Message message, String location) {
        List<LogEvent> events = new ArrayList<>();
        systems.forEach((name, model) -> {
            if (events.addAll(model.parseLog(message.text()))) {
                linesBySystem.merge(name, 1L, Long::sum);
            }
        });
        if (events.contains(new LogEvent.Malformed()) || isUnread(message, !events.isEmpty())) {
            source.unparsed.add(location);
        }
        if (events.isEmpty()) {
            return; // another program's line, whose timestamp says nothing about the period
        }
        source.recognized = true;
        message.time()
                .map(time -> new Period(time, time))
                .ifPresent(moment ->
                        source.period = Optional.of(source.period.orElse(moment).with(moment)));
        String writer = "";
        for (LogEvent event : events) {
            if (event instanceof LogEvent.Identity identity) {
                writer = identity.id().or(identity::name).orElseThrow();
                source.aliases.add(writer);
                identity.id().ifPresent(ids::add);
                identity.id().ifPresent(id -> identity.name().ifPresent(name -> namesById.put(id, name)));
            } else if (event instanceof LogEvent.Routine routine) {
                verbose |= routine.verbose();
            } else {
                verbose |= event instanceof LogEvent.Leader || event instanceof LogEvent.Campaign;
                Entry<LogEvent> entry = new Entry<>(writer, time(message, event), event, location);
                if (!(event instanceof Symptom) || source.symptoms.add(List.of(writer, entry.time(), event))) {
                    lines.put(location, message.text());
                    source.entries.add(entry);
                }
            }
        }
    }

    /** Returns whether a line is damaged or in an unknown format, and so may hide a stall or an election. */
    private static boolean isUnread(LogEnvelopes.Message message, boolean recognized) {
        String text = message.text();
        return !FOREIGN.matcher(text).lookingAt()
                && (DAMAGED.matcher(text).lookingAt()
                        || (!recognized
                                && message.time().isEmpty()
                                && RELEVANT.matcher(text).find()));
    }

    /** Symptoms come in bursts. Rounding their times merges the lines of one burst, in whichever order they are read. */
    private static Instant time(LogEnvelopes.Message message, LogEvent event) {
        Instant time = message.time().orElse(LogTimeline.UNDATED);
        return event instanceof Symptom symptom
                ? time.truncatedTo(
                        symptom.kind() == Symptom.Kind.SLOW_REQUEST ? ChronoUnit.MINUTES : ChronoUnit.SECONDS)
                : time;
    }

    /** Names each ID after the only name that is logged beside it, or else after its host, pod or file. */
    private void nameMembers() {
        Map<String, String> fallbacks = new TreeMap<>();
        for (Source source : sources) {
            List<String> own = source.aliases.stream().filter(ids::contains).toList();
            List<String> names = source.aliases.stream()
                    .filter(alias -> !ids.contains(alias))
                    .toList();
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
        List<String> aliases = (source.aliases.isEmpty() ? relatedAliases(source) : source.aliases.stream()).toList();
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
                .filter(other -> other.family.equals(source.family))
                .flatMap(other -> other.aliases.stream())
                .distinct();
    }

    private String shortName(Source source) {
        String name = source.family.substring(source.family.lastIndexOf('/') + 1);
        boolean ambiguous = sources.stream()
                .anyMatch(other -> other.family.endsWith("/" + name) && !other.family.equals(source.family));
        return ambiguous ? source.family : name;
    }

    private String name(String alias) {
        return namesById.getOrDefault(alias, alias);
    }
}
