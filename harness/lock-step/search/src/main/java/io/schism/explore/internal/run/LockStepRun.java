package io.schism.explore.internal.run;

import io.schism.api.application.Application;
import io.schism.api.spi.bugs.KnownBugs;
import io.schism.base.spi.file.Owned;
import io.schism.base.spi.json.JsonStreams;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.spi.history.OperationWriter;
import io.schism.checkers.spi.raft.RaftTraceReader;
import io.schism.checkers.spi.raft.RaftTraceWriter;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.compare.Reference;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.lockstep.spi.engine.checks.ListCheck;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.EpisodeWorkload;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.Scope;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.store.AtomicFile;
import io.schism.results.spi.store.RoleLog;
import io.schism.results.spi.store.RunDirectory;
import io.schism.results.spi.store.RunFile;
import io.schism.results.spi.store.RunStore;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.ReferenceEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import shaded.schism.org.apache.commons.io.function.IORunnable;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.exc.JacksonIOException;

/** The run directory of a search or a replay. It holds the files of one episode. Not thread-safe. */
final class LockStepRun {
    private final LockStepTarget target;
    private final EpisodePool pool;
    private final RunInfo info;
    private final RunDirectory directory;
    private final Map<Path, Owned> schedules = new ConcurrentHashMap<>();
    private Scope scope = Scope.EMPTY;
    private final List<RunStoreException> storageProblems = new ArrayList<>();

    /**
     * Creates the directory.
     *
     * @param command names the directory, in place of a workload
     * @param settings the settings that describe the run until it has an episode
     */
    LockStepRun(LockStepTarget target, String command, long seed, EpisodePool pool, Map<String, String> settings) {
        this.target = target;
        this.pool = pool;

        Map<String, @Nullable Object> configuration = new LinkedHashMap<>();
        configuration.put("binary", target.program().orElse(null));
        configuration.put("set", target.settings());
        target.name().ifPresent(name -> configuration.put("target-name", name));
        Plugins.pathOf(target.application()
                        .map(Application::classLoader)
                        .orElse(target.system().getClass().getClassLoader()))
                .ifPresent(path -> configuration.put(RunInfo.PLUGIN, path));
        configuration.put("models", List.of());
        Map<String, String> versions = pool.describe(settings);
        versions.put("schism", Doctor.version());
        info = new RunInfo(
                command,
                target.system().name(),
                RunInfo.LOCK_STEP,
                List.of(),
                0,
                seed,
                Instant.now(),
                null,
                null,
                target.commandLine(),
                configuration,
                versions);
        directory = RunStore.at(target.runs()).create(info);
    }

    Path path() {
        return directory.path();
    }

    /** Returns the {@linkplain KnownBug#caveat caveat} of a known bug for the tested version. */
    Optional<String> caveatOf(String bugId) {
        return KnownBugs.listedBy(target.system()).stream()
                .filter(bug -> bug.id().equals(bugId))
                .findFirst()
                .flatMap(bug -> bug.caveat(info.softwareVersion()));
    }

    /** Stores the test that repeats a search. */
    void storeTest(Exploration.Options search, boolean softLimit) {
        ReferenceOptions reference = search.reference();
        directory.writeTest(info.test()
                .with(TestKey.SET, reference.unshared(target.settings()))
                .withOptional(
                        TestKey.SET_BOTH,
                        Optional.of(reference.sharedSettings()).filter(shared -> !shared.isEmpty()))
                .withOptional(
                        TestKey.EXPECT_SAME,
                        Optional.of(reference.expectsSame()).filter(Boolean::booleanValue))
                .withOptional(
                        TestKey.KEEP_SETTINGS, Optional.of(pool.keepsSettings()).filter(Boolean::booleanValue))
                .with(TestKey.SYSTEM, info.system())
                .withOptional(TestKey.NODES, search.voters().stream().boxed().findFirst())
                .withOptional(
                        TestKey.TIME_LIMIT, Optional.of(search.timeLimit()).filter(_ -> !softLimit))
                .with(TestKey.SEED, search.seed())
                .withOptional(TestKey.WORKLOAD, search.focus().workload().map(EpisodeWorkload::id))
                .withOptional(TestKey.AGAINST, reference.against())
                .withOptional(
                        TestKey.DIFF, reference.diff().map(diff -> diff.path().toString()))
                .resolvedAgainst(Path.of("")));
    }

    /**
     * Writes or replaces the schedule of a failure.
     *
     * @param old the violations that the reference has in the same steps
     */
    SavedSchedule save(String name, Hit hit, List<Occurrence> old) throws IOException {
        Episode episode = hit.episode();
        FailureStory story = FailureStory.of(hit);
        // Listed as old, so that they do not fail the schedule once its own bug is fixed.
        Stream<Occurrence> incidental = acceptedIn(episode)
                .filter(violation -> !violation.anomaly().equals(hit.failure().anomaly()));
        List<Occurrence> listed =
                Stream.concat(old.stream(), incidental).distinct().toList();
        Optional<Occurrence> shows =
                Optional.of(hit.occurrence()).filter(own -> episode.violations().size() > 1);
        return new SavedSchedule(save(name, episode, story.violation(), listed, shows), episode.lines(), story);
    }

    /** Writes or replaces a schedule file, and returns its path. */
    Path save(String name, Episode episode, String failure, List<Occurrence> old, Optional<Occurrence> shows)
            throws IOException {
        ScheduleFile schedule = scheduleOf(episode, target::over, old, shows);
        return writeSchedule(name, schedule, info.software(), failure);
    }

    /** Deletes the saved schedules whose names start with a prefix. */
    void deleteSchedules(String prefix) throws IOException {
        for (Path file : List.copyOf(schedules.keySet())) {
            if (String.valueOf(file.getFileName()).startsWith(prefix)) {
                deleteSchedule(file);
            }
        }
    }

    /** Deletes a saved schedule. */
    void deleteSchedule(Path file) throws IOException {
        Owned saved = schedules.remove(file);
        if (saved != null) {
            saved.delete();
        }
    }

    private ScheduleFile scheduleOf(
            Episode episode,
            UnaryOperator<Map<String, String>> overrides,
            List<Occurrence> old,
            Optional<Occurrence> shows) {
        Map<String, String> settings = overrides.apply(episode.shape().settings());
        return new ScheduleFile(info.system(), episode.shape().withSettings(settings), episode.lines(), old, shows);
    }

    private Path writeSchedule(String name, ScheduleFile schedule, String build, String failure) throws IOException {
        Path file = directory.path().resolve(name + ".schedule");
        if (!schedules.containsKey(file)) {
            schedules.put(file, Owned.reserve(file));
        }
        return write(file, schedule.format(List.of("Recorded on " + build + ".", failure)));
    }

    /** Returns the violations that the baseline accepts. */
    private Stream<Occurrence> acceptedIn(Episode episode) {
        if (target.baseline().entries().isEmpty()) {
            return Stream.empty();
        }
        Result result = verdictOf(episode);
        List<Anomaly> accepted = result.passing().stream()
                .flatMap(finding -> finding.failures().stream())
                .map(Failure::anomaly)
                .toList();
        return episode.violations().stream().filter(violation -> accepted.contains(violation.anomaly()));
    }

    /** Writes the schedule of a failure of the reference, and returns its path. */
    Path saveOfReference(String name, Hit hit, Reference reference) throws IOException {
        ScheduleFile schedule =
                scheduleOf(hit.episode(), reference.pool()::overridden, List.of(), Optional.of(hit.occurrence()));
        String build = "the reference, " + reference.build().describe();
        return writeSchedule(name, schedule, build, FailureStory.of(hit).violation());
    }

    /** Stores a value as a JSON file of the run. */
    <T> void store(RunFile<T> file, T value) {
        attempt(() -> file.write(directory.path(), value));
    }

    /** Replaces a file atomically, and returns it. */
    private Path write(Path file, String text) {
        attempt(() -> AtomicFile.write(file, text));
        return file;
    }

    /** Writes files. If that fails, the verdict says so, because a full disk must not cost the run its failure. */
    private void attempt(IORunnable writing) {
        try {
            writing.run();
        } catch (IOException e) {
            storageProblems.add(new RunStoreException("cannot write to", directory.path(), e));
        } catch (RunStoreException e) {
            storageProblems.add(e);
        }
    }

    /** Returns comparisons in which the reference has each anomaly whose violations are all among the given ones. */
    static Function<Failure, ReferenceEvidence> reproduced(Optional<Episode> episode, List<Occurrence> old) {
        Set<Anomaly> shared = new LinkedHashSet<>();
        List<Occurrence> violations = episode.map(Episode::violations).orElse(List.of());
        violations.forEach(violation -> shared.add(violation.anomaly()));
        violations.stream()
                .filter(violation -> !old.contains(violation))
                .forEach(violation -> shared.remove(violation.anomaly()));
        return failure ->
                shared.contains(failure.anomaly()) ? new ReferenceEvidence.Reproduced() : failure.comparison();
    }

    /** Returns the verdict of an episode under the baseline, without storing anything. */
    Result verdictOf(Episode episode) {
        return checked(
                        Optional.of(episode),
                        Observed.of(episode.result()),
                        List.of(),
                        describe(Optional.of(episode)),
                        Failure::comparison)
                .decide(target.baseline(), problem -> {});
    }

    /** Sets the scope with which the run concludes. */
    void declare(Scope declared) {
        scope = declared;
    }

    /** Stores an episode, if there is one, with the result of the whole run, and reaches the verdict. */
    RunOutcome conclude(
            Optional<Episode> episode,
            CheckResult result,
            List<String> notes,
            Function<Failure, ReferenceEvidence> comparisons)
            throws IOException {
        RunInfo described = describe(episode);
        RunInfo ended =
                episode.map(Episode::history).map(described::withLengthOf).orElse(described);
        attempt(() -> {
            directory.writeInfo(ended);
            if (episode.isPresent()) {
                store(episode.get());
            } else {
                Files.write(directory.historyFile(), List.of());
            }
        });
        Observed observed = Observed.of(result).withScope(scope);
        for (RunStoreException problem : storageProblems) {
            observed = observed.withUnwritten(String.valueOf(problem.getMessage()));
        }
        return checked(episode, observed, notes, ended, comparisons).conclude(directory, target.baseline(), line -> {});
    }

    /** Describes the run as ended, with the nodes and the settings of an episode. */
    private RunInfo describe(Optional<Episode> episode) {
        Map<String, String> versions = new LinkedHashMap<>(info.versions());
        episode.ifPresent(
                shown -> versions.putAll(pool.servers(shown.shape().settings()).description()));
        Map<String, @Nullable Object> configuration = new LinkedHashMap<>(info.configuration());
        episode.flatMap(Episode::model).ifPresent(model -> configuration.put("models", List.of(model)));
        return new RunInfo(
                info.workload(),
                info.system(),
                info.environment(),
                episode.stream()
                        .flatMap(shown -> shown.output().keySet().stream())
                        .map(Node::name)
                        .toList(),
                0,
                info.seed(),
                info.started(),
                null,
                Instant.now(),
                info.commandLine(),
                configuration,
                versions);
    }

    private CheckedRun checked(
            Optional<Episode> episode,
            Observed observed,
            List<String> notes,
            RunInfo described,
            Function<Failure, ReferenceEvidence> comparisons) {
        History history = episode.map(Episode::history).orElseGet(() -> History.of(List.of()));
        RunRecord record = new RunRecord(
                described,
                history,
                List.of(),
                observed.checks(),
                notes,
                episode.map(Episode::roles).orElse(List.of()));
        return new CheckedRun(
                record,
                HistoryArchive.of(history),
                Optional.of(target.system()),
                Optional.empty(), // the reference or a control run explains a failure, not the known bugs
                List.of(episode.map(Episode::checker).orElse(ListCheck.CHECKER)),
                Budget.ofDefaults(),
                observed,
                comparisons);
    }

    private void store(Episode episode) throws IOException {
        try (JsonGenerator lines = JsonStreams.generator(Files.newOutputStream(directory.historyFile()))) {

            for (Operation operation : episode.history().operations()) {
                OperationWriter.write(lines, operation);
                lines.writeRaw('\n');
            }
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
        try (RoleLog roles = RoleLog.create(directory.rolesFile())) {
            episode.roles().forEach(change -> roles.append(change.node(), change.time(), change.role(), change.term()));
        }
        directory.writeSteps(episode.lines().stream().map(String::valueOf).toList());
        Path trace = directory.path().resolve(RaftTraceReader.COMPRESSED_FILE);
        try (RaftTraceWriter writer = new RaftTraceWriter(new GZIPOutputStream(Files.newOutputStream(trace)))) {
            for (RaftEvent event : episode.trace()) {
                writer.write(event);
            }
        }
        storeNodes(episode, directory.path());
    }

    /** Writes the logs of an episode's nodes and, if it is stuck, the states of their threads. */
    static void storeNodes(Episode episode, Path parent) throws IOException {
        Files.createDirectories(parent);
        if (episode.stuck().isPresent()) {
            Files.write(parent.resolve("threads.txt"), episode.stuck().get().threads());
        }
        for (Map.Entry<Node, String> output : episode.output().entrySet()) {
            Path node = Files.createDirectories(
                    parent.resolve("nodes").resolve(output.getKey().name()));
            Files.writeString(node.resolve("output.log"), Secrets.blankProse(output.getValue()));
        }
    }
}
