package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.api.spi.verdict.Judge;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.Verdict;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.Effect;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.store.StoreChecker;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.internal.recognition.Excerpt;
import io.schism.core.internal.recognition.Recognition;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.CheckedRun;
import io.schism.nightly.internal.baseline.BugCatalog;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.result.Attribution;
import io.schism.results.spi.result.Observed;
import io.schism.results.spi.result.Result;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.run.NodeEvent;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.BugLabel;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a run by hand and classifies it. In every run, n3 leads term 2 until second 22.1, and n1 leads term 3 from
 * second 19. Processes 0, 1 and 2 connect to n1, n2 and n3.
 */
abstract class RecognitionFixture {
    static final Plugins PLUGINS = Plugins.installed();
    static final List<String> NODES = List.of("n1", "n2", "n3");
    static final Map<String, String> RATIS = Map.of("version", "3.3.0", "read", "linearizable", "build", "release");
    static final Map<String, String> ETCD = Map.of("version", "3.7.5", "build", "release");

    final List<Operation> operations = new ArrayList<>();
    final List<FaultPeriod> faults = new ArrayList<>();
    final List<RoleChange> roles = new ArrayList<>();
    final List<NodeEvent> events = new ArrayList<>();
    Budget budget = Budget.ofDefaults();

    /** The bugs that the user has defined. */
    List<KnownBug> defined = List.of();
    /** Wraps the archive from which a long run is read again. */
    UnaryOperator<HistoryArchive> storage = UnaryOperator.identity();

    Checker checker = Linearizable.builder(Models.named("cas-register")).build();
    /** The results of the run besides that of the {@link #checker}. */
    List<CheckResult> others = List.of();

    String workload = "register";
    /** Whether the record holds only an excerpt of the history, like that of a long run. */
    boolean excerpt;

    /** The revision of the store before the first lease request. */
    long baseRevision = 1;

    private final int origin;
    private final List<LeaseCall> leaseCalls = new ArrayList<>();

    /** A call whose request and response depend on the revision, which is known only when all calls are ordered. */
    private record LeaseCall(
            int node,
            double from,
            double to,
            String f,
            boolean writes,
            LongFunction<Object> request,
            LongFunction<Object> response) {}

    RecognitionFixture() {
        this(0);
    }

    /** Creates a run in which all times are relative to a later second. */
    RecognitionFixture(int origin) {
        this.origin = origin;
        roles.add(role("n3", 1, Role.LEADER, 2));
        roles.add(role("n1", 1, Role.FOLLOWER, 2));
        roles.add(role("n1", 19, Role.LEADER, 3));
        roles.add(role("n3", 22.1, Role.FOLLOWER, 3));
    }

    /** Adds a lease that is revoked through n2 at second 31, and renewed through n1 at second 32. */
    void renewRevokedLease() {
        renewRevokedLease(32);
    }

    void renewRevokedLease(double renewSecond) {
        grant("revoked", 30, 30, 9, 3);
        leaseCalls.add(new LeaseCall(
                1, 31, 31, "revoke", false, at -> Map.of("lease", leaseId("revoked")), at -> Map.of("at", at)));
        renew("revoked", renewSecond, renewSecond, 9, 3);
        grant("confirms the leader", renewSecond + 0.1, renewSecond + 0.1, 9, 3);
    }

    /** Adds a grant through n1, by the leader of a term, which is 0 if the store reports none. */
    void grant(String name, double from, double to, long ttlSeconds, long term) {
        checker = new StoreChecker();
        leaseCalls.add(new LeaseCall(
                0, from, to, "grant", false, at -> Map.of("seconds", ttlSeconds), lease(name, ttlSeconds, term)));
    }

    void renew(String name, double from, double to, long ttlSeconds, long term) {
        leaseCalls.add(new LeaseCall(
                0, from, to, "renew", false, at -> Map.of("lease", leaseId(name)), lease(name, ttlSeconds, term)));
    }

    private static LongFunction<Object> lease(String name, long ttlSeconds, long term) {
        return at -> Map.of("at", at, "lease", leaseId(name), "seconds", ttlSeconds, "leader", term);
    }

    static long leaseId(String name) {
        return 1_000_000 + Integer.toUnsignedLong(name.hashCode());
    }

    /** Adds a key that is attached to the lease of the same name, and its deletion. */
    void leasedKey(String key, double putSecond, double expirySecond) {
        long id = leaseId(key);
        Map<String, Object> put = Map.of("key", key, "value", "x", "lease", id);
        leaseCalls.add(new LeaseCall(0, putSecond, putSecond, "put", true, at -> put, at -> Map.of("at", at)));
        deliver(putSecond, false, at -> List.of(key, at, "x", 1L, at, id));
        deliver(expirySecond, true, at -> List.of(key, at));
    }

    private void deliver(double second, boolean writes, LongFunction<Object> event) {
        leaseCalls.add(new LeaseCall(
                1,
                second,
                second,
                "changes",
                writes,
                at -> Map.of("from", at == 2 ? 1 : at),
                at -> Map.of("at", at, "changes", List.of(event.apply(at)))));
    }

    /** Returns the operations of the lease requests. Each call has a process of its own, so that calls can overlap. */
    private List<Operation> leaseOperations() {
        List<Operation> all = new ArrayList<>();
        long revision = baseRevision;
        for (LeaseCall call : leaseCalls.stream()
                .sorted(Comparator.comparingDouble(LeaseCall::to))
                .toList()) {
            revision += call.writes ? 1 : 0;
            int process = (10_000 + all.size()) * NODES.size() + call.node;
            long offset = call.from == call.to ? all.size() * 10L : 0;
            long end = nanos(call.to) + (call.from == call.to ? offset + 5 : 0);
            all.add(new Operation(
                    0,
                    nanos(call.from) + offset,
                    process,
                    Type.INVOKE,
                    call.f,
                    null,
                    call.request.apply(revision),
                    null));
            all.add(new Operation(0, end, process, Type.OK, call.f, null, call.response.apply(revision), null));
        }
        return all;
    }

    void readRepeatedly(double second, int count, String f, Object request, Object response) {
        for (int i = 0; i < count; i++) {
            call(null, 2, second, f, request, response);
        }
    }

    /** Adds a write of key a that a power failure at second 40 loses, and a write of key b that reuses its revision. */
    void reuseRevision(long revision) {
        checker = new StoreChecker();
        create("a", 39, revision + 1);
        for (String phase : List.of("begun", "healed")) {
            Map<String, Object> value = Map.of("id", 1L, "phase", phase, "targets", NODES);
            operations.add(new Operation(0, nanos(40), Operation.NEMESIS, Type.INFO, "power", null, value, null));
        }
        call(null, 0, 42, "put", Map.of("key", "b", "value", "x"), Map.of("at", revision + 1));
    }

    /** Adds a put of a new key, and the delivery of its event. */
    void create(String key, double second, long revision) {
        call(null, 0, second, "put", Map.of("key", key, "value", "x"), Map.of("at", revision));
        List<Object> changes = List.of(List.of(key, revision, "x", 1L, revision));
        call(
                null,
                1,
                second,
                "changes",
                Map.of("from", revision == 2 ? 1 : revision),
                Map.of("at", revision, "changes", changes));
    }

    void watch(int process, double second, long from, List<List<Object>> events, List<List<Object>> previous) {
        call(
                null,
                process,
                second,
                "changes",
                Map.of("key", "a", "from", from, "previous", true),
                Map.of("at", from + events.size() - 1, "changes", events, "previous", previous));
    }

    void pauseAndExpireMoreLeasesThanAReportLists() {
        fault("pause", "");
        for (int i = 0; i < 12; i++) {
            expiredLease("k" + i, 10 + i * 0.1, 2, 22.5 + i * 0.1);
        }
    }

    void expiredLease(String key, double grantSecond, long ttlSeconds, double expirySecond) {
        grant(key, grantSecond, grantSecond, ttlSeconds, 0);
        leasedKey(key, grantSecond, expirySecond);
        renew(key, expirySecond - 0.45, expirySecond - 0.45, ttlSeconds, 0);
    }

    /** Adds a write that the new leader acknowledges, and a later read by the given process that misses the write. */
    void staleRead(String key, int process) {
        call(key, 0, 10, "write", 3L, 3L);
        call(key, 0, 20, "write", 4L, 4L);
        call(key, process, 21, "read", null, 3L);
    }

    /**
     * Adds a fault that hits n3, or for a power failure all nodes, from second 17 to 22. {@code stutter} is a plug-in's copy
     * of {@code pause}.
     */
    void fault(String family, String variant) {
        fault(family, variant, "n3", 17, 22);
    }

    void fault(String family, String variant, String node, double from, double to) {
        List<String> targets = family.equals("power") ? NODES : List.of(node);
        faults.add(new FaultPeriod(
                1,
                family,
                variant,
                family.equals("stutter") ? List.of(Effect.SUSPENDS) : StoredEffects.byName(family, variant),
                family,
                new FaultPeriod.Reach(
                        targets,
                        family.matches("pause|freeze|stutter|kill") ? targets : List.of(),
                        family.equals("partition") ? List.of(List.of(node, "n1"), List.of("n1", node)) : List.of()),
                new FaultPeriod.Timing(null, nanos(from), nanos(to), null, 0),
                new FaultPeriod.MeasuredEffect(true, "", Map.of("n1", 9L, "n2", 9L, "n3", 9L)),
                ""));
    }

    /** Adds a call that succeeds immediately. Calls at the same second are sequential. */
    void call(
            @Nullable String key,
            int process,
            double second,
            String f,
            @Nullable Object request,
            @Nullable Object response) {
        long time = nanos(second) + operations.size() * 10L;
        operations.add(new Operation(0, time, process, Type.INVOKE, f, key, request, null));
        operations.add(new Operation(0, time + 5, process, Type.OK, f, key, response, null));
    }

    /** Returns the first bug of a run whose violations are all explained, and otherwise {@code none}. */
    String outcome(String system, Map<String, String> settings) {
        return classify(system, settings)
                .label()
                .filter(BugLabel::confirmed)
                .map(BugLabel::id)
                .orElse("none");
    }

    List<String> failures(String system, Map<String, String> settings) {
        return classify(system, settings).failures().stream()
                .map(failure -> (failure.count() + " " + failure.kind() + " " + failure.bug()).strip())
                .toList();
    }

    History history() {
        List<Operation> ordered = new ArrayList<>();
        Stream.concat(operations.stream(), leaseOperations().stream())
                .sorted(Comparator.comparingLong(Operation::time))
                .forEach(each -> ordered.add(each.withIndex(ordered.size())));
        return History.of(ordered);
    }

    RunRecord record(String system, Map<String, String> settings) {
        History history = history();
        CheckResult result = CheckResult.compose(
                "run",
                Stream.concat(Stream.of(checker.check(history, Budget.ofDefaults())), others.stream())
                        .toList());
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.INVALID);
        RunInfo info = new RunInfo(
                workload,
                system,
                "local",
                NODES,
                3,
                1,
                Instant.EPOCH,
                null,
                null,
                List.of(),
                Map.of(),
                settings,
                workload.equals("pipeline"));
        return new RunRecord(info, history, faults, result, List.of(), roles).withEvents(events);
    }

    Attribution classify(String system, Map<String, String> settings) {
        RunRecord run = record(system, settings);
        HistoryArchive archive = HistoryArchive.of(run.history());
        return Recognition.classify(
                        excerpt
                                ? run.withHistory(
                                        Excerpt.of(archive, run.history().size(), List.of(), run.result()))
                                : run,
                        storage.apply(archive),
                        ApplicableBugs.of(PLUGINS.system(system), run.info(), defined),
                        List.of(checker),
                        budget)
                .attribution();
    }

    Result verdict(String system, Map<String, String> settings, Baseline baseline) {
        Attribution recognized = classify(system, settings);
        return Judge.run(
                Observed.of(record(system, settings).result()),
                recognized,
                baseline.decide(
                        TestTarget.ofHistory(system),
                        KnownBugs.isRelease(settings),
                        List.of(),
                        recognized.failures(),
                        LocalDate.EPOCH));
    }

    CheckedRun checkedRun(String system, Map<String, String> settings) {
        RunRecord record = record(system, settings);
        return new CheckedRun(
                record,
                HistoryArchive.of(record.history()),
                Optional.of(PLUGINS.system(system)),
                List.of(checker),
                budget);
    }

    static Baseline shippedBaseline() {
        return new Baseline(BugCatalog.of(PLUGINS).baseline());
    }

    String reason(String system, Map<String, String> settings) {
        return classify(system, settings).label().orElseThrow().reason();
    }

    void logged(String node, NodeEvent.Kind kind, double second) {
        events.add(new NodeEvent(node, kind, nanos(second), 16, "output.log:1"));
    }

    /** Adds a call through n1 whose outcome is unknown. */
    void timeOut(double from, double to, String f, Object request) {
        operations.add(new Operation(0, nanos(from), 0, Type.INVOKE, f, null, request, null));
        operations.add(new Operation(0, nanos(to), 0, Type.INFO, f, null, null, "timeout"));
    }

    /** Adds a call that succeeds, with exact times. */
    void slowCall(@Nullable String key, int process, double from, double to, String f, @Nullable Object value) {
        operations.add(
                new Operation(0, nanos(from), process, Type.INVOKE, f, key, f.equals("read") ? null : value, null));
        operations.add(new Operation(0, nanos(to), process, Type.OK, f, key, value, null));
    }

    final RoleChange role(String node, double second, Role role, long term) {
        return new RoleChange(node, nanos(second), nanos(second), role, term);
    }

    final long nanos(double seconds) {
        return Math.round((origin + seconds) * 1e9);
    }

    static ApplicableBugs bugsOf(RunInfo run) {
        return ApplicableBugs.of(PLUGINS.system(run.system()), run, List.of());
    }

    /** Returns a result with one violation. */
    static CheckResult resultWith(Evidence evidence) {
        return CheckResult.invalid("scripted", "", Map.of(), List.of(evidence))
                .withDetails(new CheckResult.Counts(Map.of(evidence.anomaly().id(), 1L)));
    }

    /** Returns the bug to which the only violation of a run is attributed, or an empty string. */
    static String bugOf(RunRecord run, Evidence evidence) {
        return Recognition.classify(
                        run.with(CheckResult.compose("run", List.of(resultWith(evidence))), List.of()),
                        HistoryArchive.of(run.history()),
                        bugsOf(run.info()),
                        List.of(),
                        Budget.ofDefaults())
                .attribution()
                .failures()
                .get(0)
                .bug();
    }
}
