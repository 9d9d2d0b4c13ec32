package io.schism.explore.internal.compare;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Evidence;
import io.schism.checkers.raft.RaftEvent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.checkers.spi.check.Harm;
import io.schism.core.spi.verdict.BugLookup;
import io.schism.core.spi.verdict.Fingerprint;
import io.schism.explore.internal.search.RandomSearch.Hit;
import io.schism.explore.internal.search.ScheduleShrinker;
import io.schism.lockstep.spi.engine.episode.Episode;
import io.schism.lockstep.spi.engine.pool.EpisodePool;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.Occurrence;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.nemesis.control.Node;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Labels violations with the known bugs of a system. A label alone never makes a failure old, because a new bug can
 * leave the same evidence. Not thread-safe.
 */
public final class Catalog {
    private static final String VERSION = "version";

    private final DatabaseProvider system;
    private final EpisodePool tested;
    private final Reference reference;
    private final StepNeeds needs;

    /**
     * Creates the catalog of the bugs that are listed for the version of either build.
     *
     * @param choseVoters whether the user has set the number of voters
     */
    public Catalog(DatabaseProvider system, EpisodePool tested, Reference reference, boolean choseVoters) {
        this.system = system;
        this.tested = tested;
        this.reference = reference;
        needs = new StepNeeds(system, tested, choseVoters);
    }

    /** Returns the name of the system. */
    String system() {
        return system.name();
    }

    /** Returns the version of the reference. */
    String version() {
        return reference.version();
    }

    Optional<KnownBug> find(String id) {
        return KnownBugs.listedBy(system).stream()
                .filter(bug -> bug.id().equals(id))
                .findFirst();
    }

    /**
     * Returns failures of a search as a finding, to be grouped and ranked. They all have one target, for which the name
     * of the system stands.
     *
     * @param bug the id of their known bug, or an empty string
     * @param anomalies starting with that of the example
     */
    Finding findingOf(Status status, Hit example, String bug, List<Anomaly> anomalies, int episodes) {
        Failure failure = example.failure().causedBy(bug);
        TestTarget target = new TestTarget(system(), system(), system(), true);
        Diagnosis diagnosis =
                Diagnosis.of(anomalies.get(0), find(bug), version(), new Needs(List.of(), Map.of(), false));
        return Finding.of(Fingerprint.of(system(), failure), target, status, "", List.of(failure), false)
                .restated(status, Harm.of(anomalies.get(0)), List.of(failure), anomalies, episodes, diagnosis);
    }

    StepNeeds needs() {
        return needs;
    }

    /**
     * Returns the known bug behind an unexplained old failure. A custom build may have other
     * bugs with the same symptoms, so it gets none, and only a bug that is known to lose or duplicate writes can explain that.
     */
    Optional<KnownBug> bugBehind(MinimalSchedules.Minimal minimal) {
        ClusterShape shape = minimal.hit().episode().shape();
        if (KnownBugs.CUSTOM.equals(reference.describe(shape.settings()).get(KnownBugs.BUILD))) {
            return Optional.empty();
        }
        Anomaly anomaly = minimal.hit().failure().anomaly();
        Map<String, String> used = new HashMap<>(tested.overridden(shape.settings()));
        used.put(Needs.NODES, Integer.toString(shape.voters()));
        Harm harm = Harm.of(anomaly);
        // A symptom is weak evidence, so that of a companion explains nothing worse than itself.
        List<Anomaly> shown = Stream.concat(
                        Stream.of(anomaly), minimal.companions().stream().map(Symptom::anomaly))
                .filter(each -> Harm.of(each).compareTo(harm) <= 0)
                .toList();
        Stream<KnownBug> alike = KnownBugs.listedBy(system).stream()
                .filter(bug -> bug.affects(version()))
                .filter(bug -> shown.stream().anyMatch(each -> isSymptom(bug, each, minimal.needs(), used)));
        Stream<KnownBug> inseparable = minimal.companions().stream().flatMap(other -> find(other.bug()).stream());
        return Stream.concat(alike, inseparable)
                .filter(bug -> harm.compareTo(Harm.DUPLICATE) > 0
                        || bug.corrupts()
                        || bug.leadsTo().map(Harm::of).equals(Optional.of(harm))
                        || isSymptom(bug, anomaly, minimal.needs(), used))
                .findFirst();
    }

    private static boolean isSymptom(KnownBug bug, Anomaly anomaly, Needs needed, Map<String, String> used) {
        return bug.symptoms().stream().anyMatch(match -> match.matches(anomaly, needed, used));
    }

    Symptom symptomOf(Hit hit) {
        return hit.episode()
                .evidenceOf(hit.occurrence())
                .map(evidence -> symptomOf(hit.episode(), evidence))
                .orElseGet(() -> new Symptom(hit.failure().anomaly(), ""));
    }

    /** Returns the first violation of each symptom in an episode. */
    Map<Symptom, Hit> symptomsIn(Episode episode) {
        return symptomsIn(episode, episode.violations());
    }

    /** Returns the first of the given violations for each of their symptoms, in order. */
    Map<Symptom, Hit> symptomsIn(Episode episode, List<Occurrence> violations) {
        Map<Symptom, Hit> symptoms = new LinkedHashMap<>();
        Set<Failure> labeled = new HashSet<>();
        for (Occurrence violation : violations) {
            Hit hit = Hit.of(episode, violation);
            if (labeled.add(hit.failure())) {
                symptoms.putIfAbsent(symptomOf(hit), hit);
            }
        }
        return symptoms;
    }

    /** Returns the goal of shrinking a violation without turning it into another bug with the same anomaly. */
    public ScheduleShrinker.Goal sameSymptomAs(Hit hit) {
        Symptom symptom = symptomOf(hit);
        return trial -> hit.in(trial).map(_ -> symptomsIn(trial).get(symptom));
    }

    private Symptom symptomOf(Episode episode, Evidence evidence) {
        Map<String, String> settings = episode.shape().settings();
        Map<String, String> description = reference.describe(settings);
        String bug = Stream.of(description, tested.servers(settings).description())
                .map(build -> build.getOrDefault(VERSION, ""))
                .distinct()
                .map(version -> recordOf(system, episode, description, version))
                .flatMap(run -> BugLookup.explaining(system, run, evidence).stream())
                .map(KnownBug::id)
                .findFirst()
                .orElse("");
        return new Symptom(evidence.anomaly(), bug);
    }

    /** Returns the known bug of a build that matches a violation, given the description of that build. */
    public static Optional<KnownBug> bugBehind(DatabaseProvider system, Hit hit, Map<String, String> description) {
        RunRecord run = recordOf(system, hit.episode(), description, description.getOrDefault(VERSION, ""));
        return hit.episode()
                .evidenceOf(hit.occurrence())
                .flatMap(evidence -> BugLookup.explaining(system, run, evidence));
    }

    private static RunRecord recordOf(
            DatabaseProvider system, Episode episode, Map<String, String> description, String version) {
        Map<String, String> versions = new HashMap<>(description);
        versions.put(VERSION, version);
        versions.put(Needs.NODES, Integer.toString(episode.shape().voters()));
        RunInfo info = new RunInfo(
                episode.shape().kind().workload().id(),
                system.name(),
                RunInfo.LOCK_STEP,
                episode.output().keySet().stream().map(Node::name).toList(),
                0,
                0,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                versions);
        return new RunRecord(
                        info, episode.history(), episode.powerFailures(), episode.result(), List.of(), episode.roles())
                .withEvents(snapshotsIn(episode));
    }

    /** Takes the installed snapshots from the trace, because the logs of an episode have no usable times. */
    private static List<NodeEvent> snapshotsIn(Episode episode) {
        List<NodeEvent> installed = new ArrayList<>();
        for (RaftEvent event : episode.trace()) {
            if (event instanceof RaftEvent.Sent sent
                    && sent.message().type() == RaftMessage.MessageType.SNAPSHOT_RESPONSE
                    && !sent.message().rejected()) {
                installed.add(new NodeEvent(
                        sent.message().from(), NodeEvent.Kind.SNAPSHOT_INSTALLED, sent.time(), 1, "the Raft trace"));
            }
        }
        return installed;
    }

    /**
     * Returns the ids of the bugs that the reference need not show: those listed for its version, if both builds are
     * releases.
     */
    Set<String> listedForReference() {
        if (!reference.isRelease()
                || !KnownBugs.isRelease(tested.servers(Map.of()).description())) {
            return Set.of();
        }
        return KnownBugs.listedBy(system).stream()
                .filter(bug -> bug.affects(reference.version()))
                .map(KnownBug::id)
                .collect(Collectors.toSet());
    }

    /** Returns the schedules that ship with the system, by the ids of their bugs. */
    Map<String, ScheduleFile> schedules() {
        Map<String, ScheduleFile> schedules = new LinkedHashMap<>();
        for (KnownBug bug : KnownBugs.listedBy(system)) {
            bug.reproducerFile()
                    .filter(file -> file.endsWith(".schedule"))
                    .flatMap(file -> KnownBugs.resource(system, file))
                    .ifPresent(text -> schedules.put(bug.id(), ScheduleFile.parse(text)));
        }
        return schedules;
    }
}
