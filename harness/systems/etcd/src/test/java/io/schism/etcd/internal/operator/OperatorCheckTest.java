package io.schism.etcd.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.event.RunEvent;
import io.schism.api.spi.event.RunEvent.OperationRecorded;
import io.schism.checkers.Anomaly;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Guarantee;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.etcd.internal.operator.OperatorEvent.Alarmed;
import io.schism.etcd.internal.operator.OperatorEvent.DowngradeCancelled;
import io.schism.etcd.internal.operator.OperatorEvent.Rejected;
import io.schism.etcd.internal.operator.OperatorEvent.ViewUnread;
import io.schism.etcd.internal.operator.OperatorEvent.Views;
import io.schism.etcd.internal.operator.RecoveryDrill.Contents;
import io.schism.nemesis.control.Node;
import io.schism.workloads.spi.client.Replica.Digest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

class OperatorCheckTest {
    private static final long SECOND = 1_000_000_000;
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final Map<String, String> HEALTHY = Map.of("member 1", "a voter at a", "lease 7", "granted");
    private static final Map<String, String> WITHOUT_LEASE = Map.of("member 1", "a voter at a");
    private static final Map<String, String> MOVED = Map.of("member 1", "a voter at b", "lease 7", "granted");
    private static final Rejected MOVE = new Rejected(
            SECOND,
            "MemberUpdate",
            view -> Optional.of("member 1").filter(item -> view.get(item).endsWith("b")));
    private static final Alarmed ALARM = new Alarmed(40 * SECOND, N1, new EtcdAlarm(1, EtcdAlarm.Type.CORRUPT));

    @Test
    void acceptsEqualViewsAfterARejectedRequest() {
        assertThat(check(MOVE, views(HEALTHY, HEALTHY)).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsALeaseThatOneMemberLacks() {
        assertThat(check(views(HEALTHY, WITHOUT_LEASE)).reason())
                .isEqualTo("Views diverged at 2.000 s: lease 7 is granted on n1, but absent on n2");
    }

    @Test
    void ignoresALeaseThatEndedWhileTheViewsWereRead() {
        Views racing = new Views(SECOND, both(HEALTHY, WITHOUT_LEASE), both(WITHOUT_LEASE, WITHOUT_LEASE));
        Views lagging = new Views(SECOND, both(HEALTHY, HEALTHY), both(HEALTHY, WITHOUT_LEASE));

        assertThat(check(racing, lagging).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsARejectedRequestOnceWhetherSomeOrAllMembersApplyIt() {
        assertThat(check(MOVE, views(MOVED, MOVED)).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(check(MOVE, views(HEALTHY, MOVED), views(MOVED, MOVED)).evidence())
                .map(found -> found.anomaly().id())
                .containsExactly("rejected-request-applied");
    }

    @Test
    void anUnreadViewIsNotCheckedAndExcusesNoOther() {
        ViewUnread unread = new ViewUnread(2 * SECOND, SECOND, new Node("n3"));

        assertThat(check(MOVE, new Views(2 * SECOND, Map.of(), Map.of()), unread)
                        .guarantees())
                .singleElement()
                .matches(counts -> counts.checked() == 0 && counts.excusedCases() == 1);
        assertThat(check(MOVE, views(HEALTHY, MOVED), unread).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void aMissingFinalViewIsUnknownAndHidesNoViolation() {
        ViewUnread unread = new ViewUnread(SECOND, 0, new Node("n3"));
        var missing = new OperatorEvent.FinalViewMissing(3 * SECOND, unread.node());

        assertThat(check(unread, views(HEALTHY, HEALTHY)).verdict()).isEqualTo(Verdict.VALID);
        assertThat(check(unread, views(HEALTHY, HEALTHY), missing).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(check(unread, views(HEALTHY, MOVED), missing).verdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void excusesAnAlarmOnlyAroundInjectedCorruption() {
        assertThat(check(ALARM).reason()).startsWith("Corruption alarm: n1 reported alarm CORRUPT");
        assertThat(check(corruption("begun", 30), ALARM, corruption("healed", 45))
                        .verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(check(corruption("begun", 5), corruption("healed", 10), ALARM)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({
        "invalid-request-accepted, n1, VALID",
        "invalid-request-accepted, n2, INVALID",
        "corruption-alarm, n2, VALID",
        "quorum-lost, , VALID"
    })
    void corruptionExcusesNoFailedCheckOfAnotherMember(String anomaly, String node, Verdict expected) {
        var found = new OperatorViolation(
                Anomaly.of(anomaly), "Failed", "a request", node == null ? Map.of() : Map.of(node, "failed"));
        var tested = new OperatorEvent.Tested(2 * SECOND, "guarantee", Optional.of(found));

        assertThat(check(corruption("begun", 1), tested).verdict()).isEqualTo(expected);
    }

    @Test
    void excusesOnlyTheViewOfTheCorruptedMember() {
        MemberView healthy = new MemberView(new TreeMap<>(HEALTHY));
        MemberView odd = new MemberView(new TreeMap<>(WITHOUT_LEASE));
        Map<Node, MemberView> corruptDiffers = Map.of(N1, odd, N2, healthy, new Node("n3"), healthy);
        Map<Node, MemberView> intactDiffers = Map.of(N1, healthy, N2, odd, new Node("n3"), healthy);
        RunEvent corruption = corruption("begun", 1);

        CheckResult excused = check(corruption, new Views(2 * SECOND, corruptDiffers, corruptDiffers));
        assertThat(excused.verdict()).isEqualTo(Verdict.VALID);
        assertThat(excused.reason()).startsWith("injected corruption explains");
        assertThat(check(corruption, new Views(2 * SECOND, intactDiffers, intactDiffers))
                        .verdict())
                .isEqualTo(Verdict.INVALID);
        assertThat(check(corruption, MOVE, views(MOVED, MOVED)).verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({
        "'memberID:18446744073709551615 alarm:CORRUPT ', alarm CORRUPT for member ffffffffffffffff",
        "'memberID:10  alarm:NOSPACE', alarm NOSPACE for member a",
        "alarm:CORRUPT, alarm CORRUPT for member 0"
    })
    void readsAlarmsFromAStatus(String error, String alarm) {
        StatusResponse status = StatusResponse.newBuilder()
                .addErrors("etcdserver: no leader")
                .addErrors(error)
                .build();

        assertThat(EtcdAlarm.of(status)).map(EtcdAlarm::toString).containsExactly(alarm);
    }

    @Test
    void aRecoveryMayLoseOnlyLaterWrites() {
        Contents before = contents(5, Map.of("member 1", "", "member 2", "", "user root", "root"));
        Map<String, String> alone = Map.of("member 1", "", "user root", "root");

        assertThat(RecoveryDrill.lost(before, contents(5, alone), 10)).isEmpty();
        assertThat(RecoveryDrill.lost(before, contents(5, alone), 9)).contains("it went back from revision 10 to 9");
        assertThat(RecoveryDrill.lost(before, contents(6, alone), 10)).contains("the keys at revision 10 changed");
        assertThat(RecoveryDrill.lost(before, contents(5, WITHOUT_LEASE), 10)).contains("the users or roles changed");
        assertThat(RecoveryDrill.lost(before, before, 10).orElseThrow()).startsWith("the members are");
    }

    private static Contents contents(long hash, Map<String, String> items) {
        return new Contents(10, Optional.of(new Digest(10, 0, hash)), new MemberView(new TreeMap<>(items)));
    }

    private static RunEvent corruption(String phase, long second) {
        Map<String, Object> value = Map.of("id", 1L, "phase", phase, "targets", List.of("n1"));
        return new OperationRecorded(new Operation(
                0, second * SECOND, Operation.NEMESIS, Operation.Type.INFO, "corrupt-file", null, value, null));
    }

    private static Views views(Map<String, String> first, Map<String, String> second) {
        return new Views(2 * SECOND, both(first, second), both(first, second));
    }

    private static Map<Node, MemberView> both(Map<String, String> first, Map<String, String> second) {
        return Map.of(N1, new MemberView(new TreeMap<>(first)), N2, new MemberView(new TreeMap<>(second)));
    }

    private static CheckResult check(RunEvent... events) {
        OperatorCheck check = new OperatorCheck();
        Stream.of(events).forEach(check::accept);
        return check.finish();
    }

    @Test
    void countsACancellationWithoutEffectAsExcused() {
        CheckResult result = check(
                new DowngradeCancelled(SECOND, 0, "n1", false, false),
                new DowngradeCancelled(2 * SECOND, SECOND, "n1", true, false));

        assertThat(result.verdict()).isEqualTo(Verdict.VALID);
        assertThat(result.guarantees())
                .map(Guarantee::describe)
                .containsExactly("cancel-ends-downgrade: 1 checked, 1 excused by failed-cancel");
        assertThat(result.guarantees().get(0).excused().get(0).scopes().get(0).nodes())
                .containsExactly("n1");
    }

    @ParameterizedTest
    @CsvSource({"1, 12, n2, INVALID", "1, 12, n1, VALID", "1, 9, n2, VALID", "3, 30, n2, VALID"})
    void reportsAMemberThatKeepsIgnoringCancellations(int interval, int last, String hindered, Verdict expected) {
        OperatorCheck check = new OperatorCheck();
        for (long time = 0; time <= last * SECOND; time += interval * SECOND) {
            check.accept(new DowngradeCancelled(time, time, "n1", false, false));
            check.accept(new DowngradeCancelled(time, time, hindered, false, true));
        }

        assertThat(check.finish().verdict()).isEqualTo(expected);
    }
}
