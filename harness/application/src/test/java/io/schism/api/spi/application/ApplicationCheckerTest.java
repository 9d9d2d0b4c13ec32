package io.schism.api.spi.application;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.application.Application;
import io.schism.api.application.ApplicationRequest;
import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.api.application.ReferenceReplica;
import io.schism.api.application.StandaloneReplica;
import io.schism.api.spi.application.AdderLibrary.Adder;
import io.schism.api.spi.application.ReplicaEvent.Disturbance;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.statemachine.Route;
import io.schism.statemachine.Transport;
import io.schism.workloads.client.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.SynchronousQueue;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each test continues a valid history, in which two nodes have applied "add 5" at index 1. */
class ApplicationCheckerTest {
    private static final Application<Adder> ADDER = AdderLibrary.application(directory -> new Adder());

    private long now = -1;
    private final List<Operation> history = new ArrayList<>();
    private final ScriptedNode n1 = new ScriptedNode("n1", 0, 0);
    private final ScriptedNode n2 = new ScriptedNode("n2", 0, 0);

    private final class ScriptedNode {
        final String name;
        final Adder adder = new Adder();
        final ApplicationRecorder<Adder> recorder =
                new ApplicationRecorder<>(ADDER, adder, Path.of("data"), this::fetch);

        ScriptedNode(String name, long index, long sum) {
            this.name = name;
            load(index, sum);
        }

        void load(long index, long sum) {
            recorder.restoring();
            adder.sum = sum;
            recorder.restored(index);
        }

        void receive(long term, long index, long number) {
            Optional<Payload> data = Optional.of(payload(number));
            recorder.applying(new CommittedEntry(term, index, data), data.filter(known -> name.equals("n1")));
        }

        ApplicationResponse apply(long index, long number) {
            receive(1, index, number);
            ApplicationResponse response = adder.add(payload(number));
            recorder.applied(index, Optional.of(response));
            recorder.betweenEntries();
            return response;
        }

        void commit(long index, long number) {
            command(number, request -> ApplicationWire.committed(index, apply(index, number)));
        }

        void command(long number, Transport server) {
            call(new ApplicationCall(Route.WRITE, new ApplicationRequest("add", "" + number, payload(number))), server);
        }

        void query(Route route, Supplier<ApplicationResponse> result) {
            call(
                    new ApplicationCall(route, new ApplicationRequest("get", "", Payload.EMPTY)),
                    request -> recorder.readLocal(request, query -> result.get()));
        }

        private void call(ApplicationCall call, Transport server) {
            int process = history.size();
            add(process, Operation.Type.INVOKE, call.f(), call.json(), null);
            Outcome outcome = new ApplicationSession(server).execute(call);
            add(process, outcome.type(), call.f(), outcome.value(), outcome.error());
        }

        private void fetch(ReplicaEvent event) {
            int process = history.size();
            add(process, Operation.Type.INVOKE, ReplicaEvent.OBSERVE, null, null);
            add(process, Operation.Type.OK, ReplicaEvent.OBSERVE, ReplicaEvent.toJson(List.of(event)), null);
        }

        private void add(int process, Operation.Type type, String f, Object value, String error) {
            history.add(new Operation(history.size(), now, process, type, f, null, value, error, name));
        }
    }

    private static Payload payload(long number) {
        return Payload.utf8(Long.toString(number));
    }

    private static ApplicationResponse response(long number) {
        return new ApplicationResponse(false, payload(number));
    }

    private CheckResult check(Application<Adder> application) {
        return ApplicationChecker.ofRun(application).check(History.of(history), Budget.ofDefaults());
    }

    private CheckResult checkEpisode(Application<Adder> application, Optional<String> loadProblem) {
        return ApplicationChecker.ofEpisode(application, true, loadProblem)
                .check(History.of(history), Budget.ofDefaults());
    }

    private void assertValid() {
        CheckResult result = checkEpisode(ADDER, Optional.empty());
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    private void assertOnly(String anomaly, String message) {
        CheckResult result = check(ADDER);
        assertThat(result.evidence())
                .extracting(evidence -> evidence.anomaly().id())
                .containsOnly(anomaly);
        assertThat(result.reason()).contains(message);
    }

    private static void assertUnknown(CheckResult result, String reason) {
        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains(reason);
    }

    @BeforeEach
    void startWithValidHistory() {
        n1.commit(1, 5);
        n2.apply(1, 5);
        n2.query(Route.READ, n2.adder::get);
        assertThat(check(ADDER).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void namesFieldThatRestartLoses() {
        new ScriptedNode("n2", 1, 5);
        assertValid();
        new ScriptedNode("n2", 1, 0);
        assertOnly(
                "application-state-diverged (Adder.sum)",
                "on n2 (restarted from index 1), sum is 0 instead of 5. If that is harmless, add .ignore(\"Adder.sum\").");
    }

    @Test
    void namesFieldThatInstalledSnapshotKeeps() {
        n1.commit(2, 1);
        n2.load(2, 6);
        assertValid();
        n1.commit(3, 2);
        n2.adder.requests = 1;
        n2.load(3, 8);
        assertOnly("application-state-diverged (Adder.requests)", "installed a snapshot of index 3");
    }

    @Test
    void reportsWrongResponseOfFollower() {
        n1.commit(2, 1);
        n2.receive(1, 2, 1);
        n2.recorder.applied(2, Optional.of(response(7)));
        assertOnly("application-response-diverged", "add(1) on n2 returned");
    }

    @Test
    void reportsWrongResponseToUnknownCommand() {
        n2.receive(1, 2, 1);
        n2.recorder.applied(2, Optional.of(response(7)));
        assertOnly("application-response-diverged", "the command on n2 returned");
    }

    @Test
    void reportsWrongResponseToClient() {
        n1.command(1, request -> {
            n1.apply(2, 1);
            return ApplicationWire.committed(2, response(7));
        });
        assertOnly("application-response-diverged", "add(1) on n1 returned");
    }

    @Test
    void reportsBrokenInvariant() {
        assertThat(check(ADDER.invariant("small", adder -> adder.sum <= 5)).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(ADDER.invariant("small", adder -> adder.sum < 5)).reason())
                .isEqualTo("Invariant broken at index 1: \"small\" does not hold after add(5).");
    }

    @Test
    void comparesLocalQueryWithIndexOfItsNode() {
        n1.commit(2, 1);
        n2.query(Route.LOCAL, n2.adder::get);
        assertValid();
        n1.query(Route.LOCAL, () -> response(5));
        assertOnly("application-response-diverged", "at index 2: get() on n1");
    }

    @Test
    void acceptsQueryThatMatchesAnyIndexDuringIt() {
        n1.query(Route.READ, () -> {
            n1.commit(2, 1);
            n1.commit(3, 2);
            return response(6);
        });
        assertValid();
    }

    @Test
    void blamesLibraryForStaleReadOnLaggingNode() {
        n1.commit(2, 0);
        n2.query(Route.READ, n2.adder::get);
        assertValid();
        n1.commit(3, 1);
        n2.query(Route.READ, n2.adder::get);
        n1.commit(4, -1); // restores the value that was read, but too late
        assertOnly("stale-read", "add(1) on n1 had already returned index 3");
    }

    @Test
    void blamesApplicationForReadThatOvertakesItsApply() {
        n1.commit(2, 1);
        n2.receive(1, 2, 1);
        n2.query(Route.READ, n2.adder::get);
        assertOnly("application-stale-read", "had not finished it");
    }

    @Test
    void reportsAcknowledgedCommandThatIsNotInLog() {
        n1.apply(2, 1);
        n2.command(3, request -> ApplicationWire.committed(2, response(8)));
        assertOnly("lost-write", "add(3) on n2 was acknowledged with index 2");
    }

    @Test
    void reportsCommandsOutOfRealTimeOrder() {
        n1.apply(2, 1);
        n1.commit(3, 2);
        n1.command(1, request -> ApplicationWire.committed(2, response(6)));
        assertOnly("write-out-of-order", "was sent after add(2)");
    }

    @Test
    void reportsCommandThatIsLoggedMoreOftenThanSent() {
        n1.commit(2, 5);
        assertValid();
        n1.apply(3, 5);
        assertOnly("write-applied-twice", "add(5) 3 times");
    }

    @Test
    void doesNotBlameApplicationAfterSkippedEntry() {
        n1.commit(2, 1);
        n1.commit(3, 2);
        n2.apply(3, 2);
        assertOnly("replicas-diverged", "at index 2: n2 skipped");
        assertThat(check(ADDER).unchecked()).isNotEmpty();
    }

    @Test
    void reportsApplicationFirstWhenLogsAlsoDiverge() {
        n1.commit(2, 1);
        n2.receive(2, 2, 3);
        assertOnly("replicas-diverged", "an entry of term 2");
        new ScriptedNode("n3", 1, 0);
        assertThat(check(ADDER).reason()).startsWith("State diverged at index 1");
    }

    @Test
    void reportsEntryWhoseDataChanged() {
        n1.commit(2, 1);
        n2.apply(2, 3);
        assertOnly("application-entry-changed", "different data");
    }

    @Test
    void reportsContractViolationOfNode() {
        n2.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "on n2: it is broken");
    }

    @Test
    void excusesFailureOnlyOnNodeWhoseDiskFails() {
        diskFault("begun");
        n2.recorder.violated(new ContractViolation("stopped", "no space left"));
        ApplicationResponse error = ApplicationResponse.ofError("no space left");
        n2.query(Route.LOCAL, () -> error);
        n1.command(1, request -> {
            n2.receive(1, 2, 1);
            n2.recorder.applied(2, Optional.of(error));
            return ApplicationWire.committed(2, error);
        });
        assertValid();
        n1.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "on n1");
    }

    @Test
    void excusesFailureWhileDiskHangs() {
        diskFault("begun", "hung", List.of("n2"));
        n2.recorder.violated(new ContractViolation("stopped", "the write timed out"));
        assertValid();
    }

    @Test
    void excusesNoFailureWhileDiskIsMerelySlow() {
        diskFault("begun", "throttled", List.of());
        n2.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "on n2");
    }

    @Test
    void excusesNoWrongStateWhileDiskFails() {
        diskFault("begun");
        new ScriptedNode("n2", 1, 0);
        assertOnly("application-state-diverged (Adder.sum)", "on n2");
    }

    @Test
    void excusesNoFailureLongAfterDiskHasRecovered() {
        diskFault("begun");
        diskFault("healed");
        now = Duration.ofMinutes(1).toNanos();
        n2.apply(2, 1);
        n2.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "on n2");
    }

    @Test
    void excusesFailureAfterDiskFaultWithoutHidingLaterOneOfSameRule() {
        diskFault("begun");
        n2.recorder.violated(new ContractViolation("rule", "no space left"));
        diskFault("healed");
        assertValid();
        now = Duration.ofMinutes(1).toNanos();
        n2.apply(2, 1);
        n2.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "it is broken");
    }

    private void failAfter(Disturbance cause) {
        now = 1;
        n2.recorder.disturbed(cause, List.of("stopped"));
        n2.recorder.violated(new ContractViolation("stopped", "it was disturbed"));
        assertValid();
    }

    @ParameterizedTest
    @CsvSource({"OVERLAPPING_INSTALL, overlapping-install", "OUT_OF_ORDER_DELIVERY, out-of-order-delivery"})
    void countsFailureAfterDisturbanceAndExcusesNoOtherNode(Disturbance cause, String rule) {
        failAfter(cause);
        assertThat(check(ADDER).guarantees().stream().flatMap(guarantee -> guarantee.excused().stream()))
                .singleElement()
                .satisfies(excused -> {
                    assertThat(excused.rule().id()).isEqualTo(rule);
                    assertThat(excused.cases()).isOne();
                });
        n1.recorder.violated(new ContractViolation("stopped", "it is broken"));
        assertOnly("application-contract-broken (stopped)", "on n1");
    }

    @Test
    void excusesNoOtherRuleAfterDisturbance() {
        failAfter(Disturbance.OUT_OF_ORDER_DELIVERY);
        n2.recorder.violated(new ContractViolation("rule", "it is broken"));
        assertOnly("application-contract-broken (rule)", "on n2");
    }

    @Test
    void excusesNothingOnceDisturbedNodeHasRestoredItsState() {
        failAfter(Disturbance.OVERLAPPING_INSTALL);
        n2.load(1, 5);
        n2.recorder.violated(new ContractViolation("stopped", "it is broken"));
        assertOnly("application-contract-broken (stopped)", "on n2: it is broken");
    }

    @Test
    void isUnknownWhenNodeFailsLongAfterDisturbance() {
        failAfter(Disturbance.OUT_OF_ORDER_DELIVERY);
        now = Duration.ofMinutes(1).toNanos();
        n2.apply(2, 1);
        n2.recorder.violated(new ContractViolation("stopped", "it is broken"));
        assertUnknown(check(ADDER), "a failure on n2 has an unknown cause");
    }

    private void diskFault(String phase) {
        diskFault(phase, "full", List.of("n2"));
    }

    private void diskFault(String phase, String variant, List<String> down) {
        now = 1;
        Map<String, Object> fault =
                Map.of("id", 1L, "phase", phase, "variant", variant, "down", down, "targets", List.of("n2"));
        history.add(
                new Operation(history.size(), now, Operation.NEMESIS, Operation.Type.INFO, "disk", null, fault, null));
    }

    @Test
    void isUnknownWhenNoNodeReportedAnEntry() {
        n1.recorder.snapshotting(3);
        new ScriptedNode("n1", 3, 5);
        assertValid();
        new ScriptedNode("n1", 4, 9);
        assertUnknown(check(ADDER), "no node reported log entry 4");
    }

    @Test
    void comparesRestartedNodeOnceItHasRegainedItsIndex() {
        ScriptedNode persistent = new ScriptedNode("n2", 0, 5);
        persistent.query(Route.LOCAL, persistent.adder::get);
        persistent.receive(1, 1, 5);
        persistent.recorder.applied(1, Optional.of(response(-1)));
        persistent.recorder.betweenEntries();
        assertValid();
        new ScriptedNode("n2", 0, 5).apply(1, 5);
        assertOnly("application-state-diverged (Adder.sum)", "sum is 10 instead of 5");
    }

    @ParameterizedTest
    @CsvSource({"1, 5, 1", "1, 6, 0", "0, 0, 0"})
    void countsRecoveredStateThatMatchesBeforeSnapshotInstall(long index, long sum, long checked) {
        n1.commit(2, 1);
        n2.apply(2, 1);

        new ScriptedNode("n2", index, sum).load(2, 6);

        assertValid();
        assertThat(check(ADDER).allGuarantees())
                .filteredOn(guarantee -> guarantee.id().equals("same-state-after-restart"))
                .singleElement()
                .matches(guarantee -> guarantee.checked() == checked && guarantee.excusedCases() == 1 - checked);
    }

    @Test
    void reportsReadOfPartlyInstalledSnapshot() {
        n1.commit(2, 1);
        n2.recorder.restoring();
        n2.query(Route.READ, () -> response(6));
        n2.query(Route.READ, () -> ApplicationResponse.ofError("paused"));
        assertValid();
        n2.query(Route.READ, () -> response(0));
        assertOnly("application-response-diverged", "during a snapshot install");
    }

    /** Stands in for a singleton that has been used before: only a copy starts from zero. */
    private static final class UsedFactory implements Application.StateMachineFactory<Adder> {
        private static final long serialVersionUID = 1L;
        private transient long leftover = 7;

        @Override
        public Adder create(Path directory) {
            Adder adder = new Adder();
            adder.sum = leftover;
            return adder;
        }
    }

    @Test
    void dropsFailureThatIsolatedCopyDoesNotConfirm() {
        assertThat(check(AdderLibrary.application(new UsedFactory())).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void isUnknownWhenGeneratorsHaveStopped() {
        assertUnknown(checkEpisode(ADDER, Optional.of("no more requests")), "no more requests");
    }

    @Test
    void isUnknownWithoutFinalStateOfEveryNode() {
        n1.commit(2, 1);
        n2.receive(1, 2, 1);
        assertUnknown(check(ADDER), "the final state of n2 was not compared");
    }

    @Test
    void isUnknownWhenNodeDoesNotCatchUp() {
        n1.commit(2, 1);
        assertUnknown(check(ADDER), "n2 reached only index 1 of 2");
    }

    @Test
    void isUnknownWhenRequestNeverSucceeds() {
        assertUnknown(
                check(ADDER.command("reset", (any, adder) -> "")), "reset never succeeded: no request was generated");
        assertUnknown(
                check(ADDER.rejectedIf((name, response) -> name.equals("get"))),
                "get never succeeded: get() returned \"5\"");
    }

    @Test
    void isUnknownWhenReferenceCannotRun() {
        assertUnknown(
                check(AdderLibrary.application(directory -> {
                    throw new StandaloneReplica.NeedsServerException("Server.address");
                })),
                "Server.address");
    }

    @Test
    void givesUpOnReferenceThatHangs() {
        Application<Adder> hanging = AdderLibrary.application(directory -> new SynchronousQueue<Adder>().take());
        try (ReferenceReplica reference = new ReferenceReplica(hanging, Duration.ofMillis(1))) {
            assertThatThrownBy(reference::start)
                    .isInstanceOf(ReferenceReplica.Stopped.class)
                    .hasMessageContaining("did not return within 1 ms");
        }
    }
}
