package io.schism.results.spi.store;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.json.Json;
import io.schism.checkers.CheckResult;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.MalformedHistoryException;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.replica.Observation;
import io.schism.nemesis.spi.plan.Plan;
import io.schism.results.RoleChange;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.format.StoredInfo;
import io.schism.results.spi.format.StoredVerdict;
import io.schism.results.spi.format.TextFormat;
import io.schism.results.spi.logs.NodeEvents;
import io.schism.results.spi.logtext.LogFormat;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.run.Activity;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.Resources;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.run.Traffic;
import io.schism.results.spi.spec.FaultPlan;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.verdict.Announcement;
import io.schism.results.spi.verdict.BugLabel;
import io.schism.results.spi.verdict.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The directory of one run. During the run, the harness appends to {@code history.jsonl}, {@code faults.jsonl},
 * {@code replicas.jsonl} and {@code roles.jsonl}. All other files are replaced atomically. The directory of a crashed
 * run is readable too; missing files are treated as empty. A method that reads an unreadable or damaged file throws a
 * {@link RunStoreException} that names it.
 */
public final class RunDirectory {
    static final String INTERIM = "interim.json";

    private static final int MAX_NAME_LENGTH = 80;
    private static final String STEPS = "steps.json";

    private final Path path;

    RunDirectory(Path path) {
        this.path = Objects.requireNonNull(path, "path");
    }

    /** Returns the directory's path. */
    public Path path() {
        return path;
    }

    /** Returns the files of the history, whether or not it is split into segments. */
    public HistoryFiles history() {
        return new HistoryFiles(historyFile());
    }

    /** Returns {@code adapter-error.txt}, which exists only if the run ended because the user's adapter failed. */
    public Path adapterErrorFile() {
        return path.resolve("adapter-error.txt");
    }

    /** Returns {@code resources.jsonl}, the resource usage over time. */
    public Path resourcesFile() {
        return path.resolve("resources.jsonl");
    }

    /**
     * Returns {@code history.jsonl}, the client and nemesis operations. A long run has {@linkplain #history() segments}
     * instead.
     */
    public Path historyFile() {
        return path.resolve("history.jsonl");
    }

    /** Returns {@code faults.jsonl}, the fault events. */
    public Path faultsFile() {
        return path.resolve("faults.jsonl");
    }

    /** Returns {@code replicas.jsonl}, the nodes' status responses. */
    public Path replicasFile() {
        return path.resolve("replicas.jsonl");
    }

    /** Returns {@code incidents.jsonl}, the crashes and stalls. The file exists only if there was one. */
    public Path incidentsFile() {
        return path.resolve("incidents.jsonl");
    }

    /** Returns {@code roles.jsonl}, the role changes. */
    public Path rolesFile() {
        return path.resolve("roles.jsonl");
    }

    /** Returns the path of {@code verdict.json}. */
    public Path verdictFile() {
        return RunFile.VERDICT.in(path);
    }

    /** Returns the path of {@code report.html}. */
    public Path reportFile() {
        return path.resolve("report.html");
    }

    /** Returns {@code run.json}, the run's parameters. */
    public Path infoFile() {
        return RunFile.INFO.in(path);
    }

    /** Returns the role changes from the node logs or, if there are none, from the status responses. */
    public List<RoleChange> readRoles() {
        List<RoleChange> logged = RoleLog.read(rolesFile());
        if (!logged.isEmpty()) {
            return logged;
        }
        PolledRoles polled = new PolledRoles();
        RunLines.REPLICAS.read(replicasFile()).forEach(polled::add);
        return polled.changes();
    }

    /** Returns the events in the node logs. They only serve to explain violations, so other results get none. */
    public List<NodeEvent> readEvents(RunInfo info, CheckResult result, LogFormat format) {
        Instant origin = info.origin();
        return result.verdict() != Verdict.INVALID || origin == null
                ? List.of()
                : NodeEvents.read(path, origin, format);
    }

    /**
     * Returns the nodes' status responses, without a last one that a crash has truncated.
     *
     * @throws MalformedHistoryException if any other line is malformed; the message names the file and line
     */
    public List<Observation> readObservations() throws IOException {
        return ObservationLog.read(replicasFile());
    }

    /** Returns the resource usage; empty if it was not recorded. */
    public Resources readResources() {
        return new Resources(RunLines.RESOURCES.read(resourcesFile()));
    }

    /** Returns the number of installed snapshots, or null if the node logs do not report it. */
    public @Nullable Long readSnapshots() {
        return RoleLog.snapshots(rolesFile());
    }

    /**
     * Returns the messages between nodes from around the time that the first violation originated or, without a
     * violation, from around the first fault. There are none unless the harness routed the messages.
     */
    public Traffic readTraffic(CheckResult result, List<FaultPeriod> faults) {
        long moment = MessageFile.violationOrigin(result)
                .orElseGet(() -> faults.stream()
                        .map(FaultPeriod::begun)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(0L));
        return MessageFile.near(path.resolve("messages.jsonl"), moment);
    }

    /**
     * Returns the record of a stored run.
     *
     * @param history the whole history, or an excerpt
     * @param activity the aggregates of the whole history
     */
    public RunRecord readRecord(
            RunInfo info,
            History history,
            Activity activity,
            CheckResult result,
            List<String> notes,
            LogFormat format) {
        List<FaultPeriod> faults = readFaults();
        return new RunRecord(
                info,
                history,
                faults,
                result,
                notes,
                readRoles(),
                readTraffic(result, faults),
                activity,
                readResources(),
                readEvents(info, result, format),
                null);
    }

    /** Writes or replaces {@code test.yaml}, and updates {@code run.json} so that the configuration stays the same. */
    public void writeTest(TestSpec test) {
        TestSpec previous = intactTest();
        // In this order, a run that is killed in between loses no option.
        AtomicFile.write(testFile(), TestFile.versioned(test));
        RunFile.INFO.read(path).ifPresent(stored -> write(stored.rebased(previous, intactTest())));
    }

    /** Writes or replaces {@code run.json}, without what {@code test.yaml} already says. */
    public void writeInfo(RunInfo info) {
        write(InfoFile.of(info, intactTest()));
    }

    private void write(InfoFile content) {
        RunFile.INFO.write(path, content);
    }

    private Path testFile() {
        return path.resolve(TestFile.NAME);
    }

    /** Returns the stored test, or the empty one if there is none. */
    private TestSpec readTest() {
        try {
            return StoredJson.isMissing(testFile()) ? TestSpec.EMPTY : TestFile.read(testFile(), this::readKnownKeys);
        } catch (InputException e) {
            throw new RunStoreException(testFile() + " is damaged; restore it (" + e.getMessage() + ")");
        }
    }

    /** Tells a test that a later release wrote from a damaged one. */
    private TestSpec readKnownKeys(InputValue test) {
        TextFormat.TEST
                .refusal(test, TestKey.all().stream().map(TestKey::name).toList())
                .ifPresent(refusal -> {
                    throw StoredJson.unparsable(testFile(), "", refusal);
                });
        return TestFile.read(test);
    }

    /** Ignores a test that was damaged during the run, which must not cost the run its verdict. */
    private TestSpec intactTest() {
        try {
            return readTest();
        } catch (RunStoreException e) {
            return TestSpec.EMPTY;
        }
    }

    /**
     * Writes or replaces {@code verdict.json}.
     *
     * @param notes remarks that do not affect the verdict, one sentence each
     */
    public void writeVerdict(Result result, List<String> notes) {
        RunFile.VERDICT.write(path, VerdictFormats.stored(result, notes));
        try {
            Optional<OwnedRun> run = OwnedRun.of(path);
            if (run.isPresent()) {
                run.get().delete(interimFile());
            }
        } catch (IOException e) {
            // Readers ignore the file once there is a verdict.
        }
    }

    /**
     * Returns {@code interim.json}, the violations that were reported so far. It lasts until the verdict is written.
     */
    public Path interimFile() {
        return path.resolve(INTERIM);
    }

    /** Returns the known bug that the run shows or resembles; empty if there is none or the run has no verdict. */
    public Optional<BugLabel> readBugLabel() {
        return readVerdict(StoredVerdict::knownBug).map(VerdictFormats::read);
    }

    /** Returns the likely cause of the first violation; empty if it is unknown. */
    public String readCause() {
        return readVerdict(StoredVerdict::cause).orElse("");
    }

    /** Returns whether {@code --fail-fast} ended the run. */
    public boolean failedFast() {
        return readVerdict(StoredVerdict::failedFast).orElse(false);
    }

    /** Returns the violations and exceeded limits by kind; at least one if the run is invalid, and otherwise none. */
    public List<Failure> readFailures() {
        return readVerdict(VerdictFormats::failures).orElse(List.of());
    }

    /** Returns failures of this run that were read from a file, each with its evidence if {@code verdict.json} lists it. */
    public List<Failure> withEvidence(List<Failure> failures) {
        CheckResult checks = readChecks().orElse(Observed.NO_CHECKS);
        return failures.stream()
                .map(failure -> VerdictFormats.withEvidence(failure, checks))
                .toList();
    }

    /** Writes or replaces {@code interim.json}. */
    public void writeAnnouncements(List<Announcement> violations) {
        RunFile.INTERIM.write(path, violations);
    }

    /** Returns the violations that were reported during a run that has no verdict. */
    public List<Announcement> readAnnouncements() {
        return RunFile.INTERIM.read(path).orElse(List.of());
    }

    /** Writes or replaces {@code cards.json}. The first card is that of the failure that most needs investigating. */
    public void writeCards(List<Failure.Card> cards) {
        RunFile.CARDS.write(path, cards);
    }

    /** Returns one card for each id among the run's failures; none if they have not been written. */
    public List<Failure.Card> readCards() {
        return RunFile.CARDS.read(path).orElse(List.of());
    }

    /** Writes the steps of a lock-step episode, each as a line of a schedule. */
    public void writeSteps(List<String> steps) {
        AtomicFile.write(path.resolve(STEPS), Json.indented(steps) + "\n");
    }

    /** Returns the steps of the stored episode; none for a real-time run. */
    public List<String> readSteps() {
        return StoredJson.readFile(path.resolve(STEPS), String[].class)
                .map(Arrays::asList)
                .orElse(List.of());
    }

    /** Writes or replaces {@code report.html}. */
    public void writeReport(String html) {
        AtomicFile.write(reportFile(), html);
    }

    /** Writes or replaces {@code summary.md}. */
    public void writeSummary(String markdown) {
        AtomicFile.write(path.resolve("summary.md"), markdown);
    }

    /** Writes or replaces {@code picture.svg}, a standalone diagram of the violation. */
    public void writePicture(String svg) {
        AtomicFile.write(path.resolve("picture.svg"), svg);
    }

    /**
     * Returns the run's parameters; empty if {@code run.json} is missing. The
     * command line is derived from {@code test.yaml}, so it may differ from the one that was typed.
     */
    public Optional<RunInfo> readInfo() {
        return RunFile.INFO.read(path).map(stored -> stored.toInfo(readTest(), testFile()));
    }

    /** Returns what the run observed; empty if {@code verdict.json} is missing, as in a crashed or unfinished run. */
    public Optional<Observed> readObserved() {
        return readVerdict(VerdictFormats::read);
    }

    /** Returns the combined result of the checkers among {@linkplain #readObserved what the run observed}. */
    public Optional<CheckResult> readChecks() {
        return readObserved().map(Observed::checks);
    }

    /** Returns the stored {@linkplain Result#status status}. */
    public Optional<String> readStatus() {
        return readVerdict(StoredVerdict::status);
    }

    private <T> Optional<T> readVerdict(Function<StoredVerdict, @Nullable T> part) {
        return StoredJson.readFile(
                        verdictFile(), StoredVerdict.FORMAT.reading(stored -> Optional.ofNullable(part.apply(stored))))
                .flatMap(found -> found);
    }

    /** Returns the notes stored with the verdict; empty if there is no verdict. */
    public List<String> readNotes() {
        return readVerdict(StoredVerdict::notes).orElse(List.of());
    }

    /**
     * Returns the plan that replays the run's faults.
     *
     * @throws UsageException if {@code faults.jsonl} is unreadable or is not a valid plan
     */
    public Plan readPlan() {
        return FaultPlan.Inline.readLog(faultsFile()).plan();
    }

    /** Returns the faults, ordered by id. */
    public List<FaultPeriod> readFaults() {
        return FaultLog.read(faultsFile());
    }

    /**
     * Converts any name to a portable path segment, replacing everything except letters, digits, {@code .}, {@code _}
     * and {@code -} with {@code -}. The result never starts with a dot, so it is not hidden and cannot traverse
     * directories.
     */
    static String fileName(String name) {
        StringBuilder safe = new StringBuilder();
        for (int i = 0; i < name.length() && safe.length() < MAX_NAME_LENGTH; i++) {
            char c = name.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            boolean inner = c == '.' || c == '_' || c == '-';
            safe.append(plain || (inner && !safe.isEmpty()) ? c : '-');
        }
        return safe.isEmpty() ? "unnamed" : safe.toString();
    }

    private record Header(long formatVersion) {}

    /** Refuses a run in a newer format, whose files could be misread. */
    void requireSupportedFormat() {
        long version = StoredJson.readFile(infoFile(), Header.class)
                .map(Header::formatVersion)
                .orElse(0L);
        if (version > StoredInfo.FORMAT.version()) {
            throw new RunStoreException(path + " " + StoredFormat.newer(version, StoredInfo.FORMAT.version()));
        }
    }
}
