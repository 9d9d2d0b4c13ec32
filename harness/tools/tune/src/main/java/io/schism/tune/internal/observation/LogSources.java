package io.schism.tune.internal.observation;

import io.schism.api.system.timeouts.DeploymentProfile;
import io.schism.api.system.timeouts.LogEvent;
import io.schism.api.system.timeouts.LogEvent.Symptom;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.base.InputException;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.IndexedText;
import io.schism.core.spi.configuration.Configuration;
import io.schism.core.spi.configuration.Platform;
import io.schism.tune.internal.input.InputFiles;
import io.schism.tune.internal.input.LogEnvelopes;
import io.schism.tune.internal.observation.LineInterpreter.Reading;
import io.schism.tune.internal.observation.LogTimeline.Entry;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.org.apache.commons.io.IOUtils;

/** Lets the systems interpret log files, and sets aside those of other programs. Single use; not thread-safe. */
final class LogSources {
    private static final Pattern ROTATION = Pattern.compile(
            "(?:/\\d+(?=\\.log)|[-._]previous|[-._]\\d{4}-?\\d\\d-?\\d\\d[^/]*?)?(?:\\.(?:log|txt|json|csv|gz)[^/]*)?$");

    private static final Pattern CONFIGURATION = Pattern.compile("(?:\\.(?:ya?ml|xml|properties|conf|env)|/config)$");
    private static final int MAX_CONFIGURATION_LENGTH = 1 << 20;
    private static final int MAX_FOREIGN_LINES = 200;
    private static final List<String> HINTS = List.of("raft", "Raft", "group-", "pause", "\"caller", " | ");

    /**
     * What the messages of a source have in common.
     *
     * @param family the origin, or else the path without the suffixes of log rotation
     * @param group the Raft group; empty for messages about the whole server
     */
    record Key(String family, String group, boolean guessedYear) {}

    /** Related messages in one file. */
    static final class Source {
        final Key key;
        final String file;
        final Interleaving interleaving = new Interleaving();

        /** The IDs and names by which its writers call themselves. */
        final Set<LogEvent.Identity> identities = new LinkedHashSet<>();

        /** The entries, by a key that is the same for all lines of a burst. */
        final Map<List<Object>, Entry<LogEvent>> entries = new LinkedHashMap<>();

        final List<String> unparsed = new ArrayList<>();
        final Map<String, Long> linesBySystem = new TreeMap<>();
        final Map<DeploymentProfile, Long> linesByDeployment = new HashMap<>();
        Optional<Period> period = Optional.empty();
        Optional<Platform> platform = Optional.empty();
        boolean verbose;

        Source(Key key, String file) {
            this.file = file;
            this.key = key;
        }

        List<String> aliases() {
            return identities.stream()
                    .map(identity -> identity.id().or(identity::name).orElseThrow())
                    .distinct()
                    .sorted()
                    .toList();
        }

        void add(Entry<LogEvent> entry) {
            if (!(entry.event() instanceof Symptom symptom)) {
                entries.put(List.of(entry), entry);
            } else if (symptom.kind() != Symptom.Kind.HARMLESS) {
                ChronoUnit burst =
                        symptom.kind() == Symptom.Kind.SLOW_REQUEST ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
                entries.merge(
                        List.of(
                                entry.member(),
                                entry.time().truncatedTo(burst),
                                symptom.kind(),
                                symptom.peer(),
                                LogQuotes.template(symptom.detail())),
                        entry.with(entry.member(), entry.time().truncatedTo(ChronoUnit.SECONDS)),
                        BinaryOperator.maxBy(Comparator.comparing(Entry::length)));
            }
        }

        /** Moves all times by whole years, as close as possible to a time whose year was logged. */
        void moveNear(Instant anchor) {
            long years = period.map(
                            own -> Math.round(Duration.between(own.to(), anchor).toDays() / 365.25))
                    .orElse(0L);
            UnaryOperator<Instant> move =
                    time -> time.atOffset(ZoneOffset.UTC).plusYears(years).toInstant();
            period = period.map(own -> new Period(move.apply(own.from()), move.apply(own.to())));
            entries.replaceAll((burst, entry) -> entry.with(entry.member(), move.apply(entry.time())));
        }
    }

    private final Map<String, TimeoutModel> systems;
    private final LineInterpreter interpreter;
    private final List<Source> sources = new ArrayList<>();
    private final Set<String> logShapes = new HashSet<>();
    private final Set<String> logDirectories = new HashSet<>();
    private final List<String> skipped = new ArrayList<>();
    private final List<String> damaged = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final Map<String, IOException> failures = new LinkedHashMap<>();
    private final Map<String, String> configurations = new TreeMap<>();

    /** The time of the last dated line of the current file. */
    private Instant lastTime = LogTimeline.UNDATED;

    /** The first line of the current file. */
    private String firstLine = "";

    /** The number of lines with which the current file begins and that no system recognized; negative after them. */
    private long foreignLines;

    /** The group that each family named last, and when. */
    private final Map<String, Map.Entry<String, Instant>> lastGroups = new HashMap<>();

    /** The stack trace in which each family of the current file may be. */
    private final Map<String, StackTraceContext> traces = new HashMap<>();

    LogSources(Map<String, TimeoutModel> systems) {
        this.systems = systems;
        interpreter = new LineInterpreter(systems);
    }

    /**
     * Returns what the files show about each Raft group, sorted by the group's name.
     *
     * @throws IOException if a file cannot be read, no line is recognized, or the logs are from several clusters
     */
    List<ClusterLogs> read(List<Path> files) throws IOException {
        for (Path file : files) {
            try {
                InputFiles.visit(file, this::readFile);
            } catch (FileNotFoundException e) {
                throw e;
            } catch (IOException e) {
                failures.put(file.toString(), e);
                unreadable.add(file.toString());
            }
        }
        if (sources.isEmpty()) {
            throw !failures.isEmpty()
                    ? failures.values().iterator().next()
                    : new IOException("no line in " + Formats.count(files.size(), "file") + " looks like a log of "
                            + String.join(" or ", systems.keySet())
                            + "; pass the logs of the members, or set --pause instead");
        }
        sources.stream()
                .filter(source -> !source.key.guessedYear)
                .flatMap(source -> source.period.stream())
                .reduce(Period::with)
                .ifPresent(dated -> sources.stream()
                        .filter(source -> source.key.guessedYear)
                        .forEach(source -> source.moveNear(dated.from())));
        Map<String, Long> lines = new TreeMap<>();
        sources.forEach(source -> source.linesBySystem.forEach((name, count) -> lines.merge(name, count, Long::sum)));
        String system =
                Collections.max(lines.entrySet(), Map.Entry.comparingByValue()).getKey();
        // A support bundle is full of unreadable files. Only one beside a member's log, or named like it, may hide
        // something.
        for (String file : damaged) {
            if (logShapes.contains(shape(file))
                    || (logDirectories.contains(directory(file))
                            && file.substring(directory(file).length()).contains(".log"))) {
                unreadable.add(file);
            } else {
                skipped.add(0, file + " (not understood)");
            }
        }
        List<String> causes = unreadable.stream()
                .flatMap(file -> Stream.ofNullable(failures.get(file)))
                .map(failure -> String.valueOf(failure.getMessage()))
                .toList();
        ClusterLogs.OtherFiles others = new ClusterLogs.OtherFiles(skipped, unreadable, configurations, causes);
        Map<String, Set<String>> familiesByGroup = new TreeMap<>();
        sources.forEach(source -> familiesByGroup
                .computeIfAbsent(source.key.group, group -> new HashSet<>())
                .add(source.key.family));
        if (familiesByGroup.size() > 1) {
            familiesByGroup.remove("");
        }
        List<ClusterLogs> groups = new ArrayList<>();
        for (Map.Entry<String, Set<String>> group : familiesByGroup.entrySet()) {
            List<Source> own = sources.stream()
                    .filter(source -> source.key.group.isEmpty() || source.key.group.equals(group.getKey()))
                    .filter(source ->
                            familiesByGroup.size() == 1 || group.getValue().contains(source.key.family))
                    .toList();
            groups.add(new LogObserver(own)
                    .observe(system, Objects.requireNonNull(systems.get(system)), group.getKey(), others));
        }
        return groups;
    }

    private void readFile(String file, InputStream content) throws IOException {
        if (CONFIGURATION.matcher(file).find()) {
            readConfiguration(file, content);
            return;
        }
        Map<Key, Source> found = new LinkedHashMap<>();
        String stem = ROTATION.matcher(file).replaceFirst("");
        lastTime = LogTimeline.UNDATED;
        firstLine = "";
        foreignLines = 0;
        traces.clear();
        try {
            readLog(file, content, reading -> accept(found, file, stem, reading));
        } catch (IOException e) {
            failures.put(file, e);
            (recognized(found.values()).isEmpty() ? damaged : unreadable).add(file);
            return;
        }
        List<Source> own = recognized(found.values());
        List<String> unparsed = found.values().stream()
                .filter(source -> !own.contains(source))
                .flatMap(source -> source.unparsed.stream())
                .toList();
        if (sources.addAll(own)) {
            logDirectories.add(directory(file));
            logShapes.add(shape(file));
            own.get(0).unparsed.addAll(unparsed);
            // A deployment that the path names outweighs any that the lines name.
            interpreter
                    .deploymentsNamedIn(new IndexedText(file))
                    .forEach(deployment ->
                            own.forEach(source -> source.linesByDeployment.put(deployment, (long) Integer.MAX_VALUE)));
        } else {
            InputFiles.blameEncoding(file, firstLine).ifPresent(cause -> failures.put(file, cause));
            (unparsed.isEmpty() ? skipped : damaged).add(file);
        }
    }

    private void readLog(String file, InputStream content, Consumer<Reading> consumer) throws IOException {
        ParallelInterpretation parallel = new ParallelInterpretation(interpreter, consumer);
        try {
            LogEnvelopes.read(file, content, this::mayBeOwn, message -> {
                if (foreignLines < 0) {
                    parallel.add(message);
                } else {
                    consumer.accept(interpreter.interpret(message)); // decides whether the next line is skimmed
                }
            });
        } finally {
            parallel.flush();
        }
    }

    private void readConfiguration(String file, InputStream content) throws IOException {
        StringWriter text = new StringWriter();
        try {
            IOUtils.copyLarge(InputFiles.text(content, file), text, 0, MAX_CONFIGURATION_LENGTH);
        } catch (InputException e) {
            failures.put(file, new IOException(e.getMessage(), e));
            damaged.add(file);
            return;
        }
        if (Configuration.setsTimeouts(file, text.toString(), systems.values())) {
            configurations.put(file, text.toString());
        } else {
            skipped.add(file);
        }
    }

    /**
     * Most files in a support bundle come from other programs. Such a file is only skimmed, until a system recognizes a
     * line.
     */
    private boolean mayBeOwn(String line) {
        return foreignLines < MAX_FOREIGN_LINES
                || HINTS.stream().anyMatch(line::contains)
                || systems.keySet().stream().anyMatch(line::contains);
    }

    /** Returns the sources of each family in which a system recognized a line. */
    private static List<Source> recognized(Collection<Source> found) {
        Set<String> families = found.stream()
                .filter(source -> !source.linesBySystem.isEmpty())
                .map(source -> source.key.family)
                .collect(Collectors.toSet());
        return found.stream()
                .filter(source -> families.contains(source.key.family))
                .toList();
    }

    /** Returns what the paths of numbered members and of their rotated logs have in common. */
    private static String shape(String file) {
        return ROTATION.matcher(file).replaceFirst("").replaceAll("\\d+", "#");
    }

    private static String directory(String file) {
        return file.substring(0, file.lastIndexOf('/') + 1);
    }

    private void accept(Map<Key, Source> found, String file, String stem, Reading reading) {
        LogEnvelopes.Message message = reading.message();
        if (foreignLines == 0) {
            firstLine = message.text();
        }
        foreignLines = reading.system().isPresent() || foreignLines < 0 ? -1 : foreignLines + 1;
        Instant time = message.time().orElse(lastTime); // as for a stack trace
        lastTime = time;
        String family = message.origin().isEmpty() ? stem : message.origin();
        List<LogEvent> events = traces.computeIfAbsent(family, any -> new StackTraceContext())
                .complete(message.text(), reading.events());
        Key key = new Key(family, group(family, events, time), message.guessedYear());
        Source source = found.computeIfAbsent(key, any -> new Source(key, file));
        if (reading.unread() || events.contains(new LogEvent.Malformed())) {
            source.unparsed.add(file + ":" + message.number());
        }
        reading.deployments().forEach(deployment -> source.linesByDeployment.merge(deployment, 1L, Long::sum));
        reading.system().ifPresent(system -> source.linesBySystem.merge(system, 1L, Long::sum));
        // A product that embeds the system shows that it runs. Another program in a journal does not.
        if (reading.system().isPresent()
                || (lastGroups.containsKey(family) && message.origin().isEmpty())) {
            message.time()
                    .map(own -> new Period(own, own))
                    .ifPresent(moment -> source.period =
                            Optional.of(source.period.orElse(moment).with(moment)));
        }
        String writer = "";
        for (LogEvent event : events) {
            if (event instanceof LogEvent.Identity identity) {
                writer = identity.id().or(identity::name).orElseThrow();
                source.identities.add(identity);
            } else if (event instanceof LogEvent.Routine routine) {
                source.verbose |= routine.verbose();
            } else {
                source.verbose |= event instanceof LogEvent.Leader || event instanceof LogEvent.Campaign;
                source.add(new Entry<>(
                        writer,
                        event instanceof Symptom ? time : message.time().orElse(LogTimeline.UNDATED),
                        event,
                        file + ":" + message.number(),
                        message.text()));
            }
        }
        if (reading.system().isPresent()) {
            source.interleaving.add(message, writer);
            source.platform = source.platform.or(message::platform);
        } else {
            source.interleaving.addOther(message);
        }
    }

    /** Returns the group that a line is about. A setting belongs to the group that is being created. */
    private String group(String family, List<LogEvent> events, Instant time) {
        for (LogEvent event : events) {
            if (event instanceof LogEvent.Routine routine && !routine.group().isEmpty()) {
                lastGroups.put(family, Map.entry(routine.group(), time));
                return routine.group();
            } else if (event instanceof LogEvent.Heartbeat || event instanceof LogEvent.ElectionTimeout) {
                return Optional.ofNullable(lastGroups.get(family))
                        .filter(last -> Duration.between(last.getValue(), time).toSeconds() == 0)
                        .map(Map.Entry::getKey)
                        .orElse("");
            }
        }
        return "";
    }
}
