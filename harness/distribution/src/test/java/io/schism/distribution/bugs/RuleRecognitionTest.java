package io.schism.distribution.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.SystemFailure;
import io.schism.checkers.Verdict;
import io.schism.checkers.spi.raft.ProtocolMode;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import io.schism.checkers.spi.raft.ProtocolReport.Occurrence;
import io.schism.checkers.spi.raft.SequenceDiagram.Step;
import io.schism.core.internal.recognition.ApplicableBugs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.results.spi.run.FirstLoss;
import io.schism.results.spi.run.Incident;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import io.schism.results.spi.verdict.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which broken rules of Raft a release is excused for, and which an entry explains. */
final class RuleRecognitionTest extends RecognitionFixture {
    @ParameterizedTest
    @CsvSource({
        "release, 3.3.0, linearizable, read-index-confirmed, reportedCommitted, ratis-linearizable-reads",
        "custom,  3.3.0, linearizable, read-index-confirmed, reportedCommitted, ''",
        "release, 3.4.0, linearizable, read-index-confirmed, reportedCommitted, ratis-linearizable-reads",
        "release, 3.4.0, linearizable, read-index-confirmed, retried,           ''",
        "custom,  3.4.0, linearizable, read-index-confirmed, reportedCommitted, ''",
        "release, 3.3.0, linearizable, read-index-confirmed, retried,           ''",
        "release, 3.3.0, linearizable, one-vote-per-term,    powerLost,         ratis-forgotten-vote",
        "release, 3.3.0, linearizable, one-vote-per-term,    restarted,         ''",
        "release, 3.2.2, linearizable, one-vote-per-term,    ownVote,           ratis-double-vote",
        "custom,  3.3.0, linearizable, one-vote-per-term,    ownVote,           ''",
        "release, 3.3.0, linearizable, one-vote-per-term,    ownVote restarted, ''",
        "release, 3.3.0, linearizable, one-vote-per-term,    formerLeader,      ''",
        "release, 3.3.0, linearizable, one-leader-per-term,  unusedVotes,       ''",
        "release, 3.3.0, linearizable, commit-by-quorum,     firstEntry,        ''",
        "release, 3.3.0, linearizable, ack-synced,           firstIndex,        ''",
        "release, 3.3.0, linearizable, term-synced,          afterIoError,      ratis-unstored-term",
        "custom,  3.3.0, linearizable, term-synced,          afterIoError,      ''",
        "release, 3.3.0, linearizable, term-synced,          '',                ''",
        "release, 3.3.0, linearizable, term-survives-restart, powerLost rejection, ratis-forgotten-vote",
        "release, 3.3.0, linearizable, election-restriction, onlySnapshot,      ratis-votes-during-snapshot-reload",
        "custom,  3.3.0, linearizable, election-restriction, onlySnapshot,      ''",
        "release, 3.3.0, linearizable, ack-survives-restart, restarted,         ''",
        "custom,  3.3.0, lease,        read-index-confirmed, retried,           ratis-leader-lease"
    })
    void excusesTheBugsOfAReleaseAndTheReplacedRulesOfAnyBuild(
            String build, String version, String read, String rule, String fact, String bug) {
        ApplicableBugs bugs = ApplicableBugs.excusable(
                PLUGINS.system("ratis"), Map.of("build", build, "version", version, "read", read));

        assertThat(excuses(bugs, finding(rule, fact, 1))).containsExactly(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "release, 3.9.2, ack-synced,           recovered,           kraft-unsynced-recovery",
        "release, 4.2.2, ack-synced,           recovered,           kraft-unsynced-recovery",
        "custom,  4.4.0, ack-synced,           recovered,           ''",
        "release, 4.4.0, ack-synced,           replacedEntry,       ''",
        "release, 4.4.0, term-synced,          recovered,           ''",
        "release, 4.4.0, election-restriction, recovered powerLost, ''"
    })
    void excusesOnlyKafkasAcknowledgementOfRecoveredRecords(
            String build, String version, String rule, String fact, String bug) {
        ApplicableBugs bugs =
                ApplicableBugs.excusable(PLUGINS.system("kraft"), Map.of("build", build, "version", version));

        assertThat(excuses(bugs, finding(rule, fact, 1))).containsExactly(bug);
    }

    @Test
    void failsKafkaForAMissingSyncBesideItsKnownBug() {
        ApplicableBugs bugs =
                ApplicableBugs.excusable(PLUGINS.system("kraft"), Map.of("build", "release", "version", "4.4.0"));
        Finding known = finding("ack-synced", "recovered", 1);

        assertThat(bugs.excuse(reportOf(known)).result(ProtocolMode.AUTO).verdict())
                .isEqualTo(Verdict.VALID);
        assertThat(bugs.excuse(reportOf(known, finding("ack-synced", "", 1)))
                        .result(ProtocolMode.AUTO)
                        .verdict())
                .isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({
        "ack-synced,           resentEntry,  ratis-resent-append, VALID",
        "ack-synced,           extendedAppend, ratis-composed-appends, VALID",
        "ack-synced,           neverSynced,  '',                  INVALID",
        "one-vote-per-term,    ownVote,      ratis-double-vote,   VALID",
        "one-vote-per-term,    restarted,    '',                  INVALID",
        "read-index-current,   retried,      '',                  INVALID"
    })
    void namesTheBugsOfAProductsLibraryButLetsOnlyTheUsersBaselineAcceptThem(
            String rule, String fact, String bug, Verdict withBaseline) {
        Map<String, String> product = Map.of("raft-library", "ratis");
        Finding broken = finding(rule, fact, 1);
        call("a", 0, 1, "write", 1L, 1L);
        call("a", 0, 2, "read", null, 1L);
        report(broken);

        assertThat(excuses(ApplicableBugs.excusable(PLUGINS.system("custom"), product), broken))
                .containsExactly("");
        assertThat(classify("custom", product).failures())
                .extracting(Failure::bug)
                .containsExactly(bug);
        assertThat(verdict("custom", product, Baseline.EMPTY).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(verdict("custom", product, shippedBaseline()).verdict()).isEqualTo(Verdict.INVALID);
        Baseline own = new Baseline(KnownBugs.listedBy(PLUGINS.system("ratis")).stream()
                .map(entry -> KnownBug.of(entry.id(), "inherited"))
                .toList());
        assertThat(verdict("custom", product, own).verdict()).isEqualTo(withBaseline);
    }

    @Test
    void tellsAProductsUserTheLineThatAcceptsABugOfItsLibrary() {
        Map<String, String> product = Map.of("raft-library", "ratis");
        call("a", 0, 1, "write", 1L, 1L);
        report(finding("ack-synced", "extendedAppend", 1));

        String line = "- {id: ratis-composed-appends, reason: WHY}";
        assertThat(classify("custom", product).label().orElseThrow().describe()).contains("--baseline", line);
        assertThat(verdict("custom", product, new Baseline(KnownBug.parse(line)))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({
        "ratis, read-index-confirmed, possible-leader-lease",
        "ratis, read-index-current, ''",
        "sofajraft, read-index-confirmed, ''"
    })
    void assumesALeaseOnlyIfTheMessagesCannotShowItAndNeverAStaleReadIndex(String library, String rule, String excuse) {
        ApplicableBugs bugs = ApplicableBugs.excusable(PLUGINS.system("custom"), Map.of("raft-library", library));

        assertThat(excuses(bugs, finding(rule, "retried", 1))).containsExactly(excuse);
    }

    @ParameterizedTest
    @CsvSource({"ratis", "etcd"})
    void assumesNoLeaseInTheStrictMode(String library) {
        Map<String, String> product = Map.of("raft-library", library);
        call("a", 0, 1, "write", 1L, 1L);
        call("a", 0, 2, "read", null, 1L);
        ProtocolReport report = ApplicableBugs.excusable(PLUGINS.system("custom"), product)
                .excuse(reportOf(finding("read-index-confirmed", "retried", 1)));
        assertThat(report.result(ProtocolMode.AUTO).verdict()).isEqualTo(Verdict.VALID);

        others = List.of(report.result(ProtocolMode.STRICT));

        assertThat(verdict("custom", product, Baseline.EMPTY).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(verdict("custom", product, shippedBaseline()).verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({
        "etcd, 3.7.5, unsafe-no-fsync, on, etcd-unsafe-no-fsync",
        "ratis, 3.3.0, flush, unsafe, ratis-unsafe-flush"
    })
    void onlyTheUsersBaselineAcceptsASettingThatGivesUpAGuarantee(
            String system, String version, String setting, String value, String id) {
        Map<String, String> unsafe = Map.of("build", "release", "version", version, setting, value);
        Finding unsynced = finding("ack-synced", "neverSynced", 3);
        call("a", 0, 1, "write", 1L, 1L);
        call("a", 0, 2, "read", null, 1L);
        report(unsynced);
        Baseline own = new Baseline(List.of(KnownBug.of(id, "only a cache")));

        assertThat(excuses(ApplicableBugs.excusable(PLUGINS.system(system), unsafe), unsynced))
                .containsExactly("");
        assertThat(verdict(system, unsafe, shippedBaseline()).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(verdict(system, unsafe, own).verdict()).isEqualTo(Verdict.VALID);
    }

    @ParameterizedTest
    @CsvSource({
        "one-vote-per-term, formerLeader, ratis-notification-in-new-term",
        "elected-by-quorum, unusedVotes,  ratis-unelected-leader",
        "commit-by-quorum,  firstEntry,   ratis-replied-index",
        "ack-synced,        firstIndex,   ratis-unsynced-first-entry",
        "ack-synced,        resentEntry,  ratis-resent-append",
        "member-commit-matches, afterFirstBatch, ratis-overstated-commit"
    })
    void leavesTheSameRuleWithOtherFactsUnexplained(String rule, String fact, String bug) {
        Map<String, String> settings = Map.of(
                "version",
                "3.3.0",
                "build",
                "release",
                "append",
                "direct",
                "bootstrap",
                "per-node",
                "raft.server.log.appender.install.snapshot.enabled",
                "false",
                "raft.server.log.async-flush.enabled",
                "true",
                "raft.server.read.read-index.type",
                "REPLIED_INDEX");
        report(finding(rule, fact, 1), finding(rule, "restarted", 1));

        assertThat(classify("ratis", settings).failures())
                .extracting(Failure::bug)
                .containsExactlyInAnyOrder(bug, "");
    }

    @ParameterizedTest
    @CsvSource({
        "release, ack-survives-restart, longerLog restarted,         etcd-resurrected-entries",
        "custom,  ack-survives-restart, longerLog restarted,         ''",
        "release, ack-survives-restart, restarted,                   ''",
        "release, election-restriction, longerLog ownVote restarted, etcd-resurrected-entries",
        "release, election-restriction, longerLog ownVote restarted neverSynced, ''",
        "release, election-restriction, longerLog restarted,         ''",
        "release, election-restriction, longerLog ownVote,           ''"
    })
    void excusesEtcdOnlyIfItsOwnLogIsTooLongAfterARestart(String build, String rule, String facts, String bug) {
        ApplicableBugs bugs =
                ApplicableBugs.excusable(PLUGINS.system("etcd"), Map.of("build", build, "version", "3.7.5"));

        assertThat(excuses(bugs, finding(rule, facts, 1))).containsExactly(bug);
    }

    @Test
    void excusesEtcdOnlyForTheLossOfWhatItHadRecovered() {
        ApplicableBugs bugs =
                ApplicableBugs.excusable(PLUGINS.system("etcd"), Map.of("build", "release", "version", "3.7.5"));
        assertThat(excuses(
                        bugs,
                        finding("ack-survives-restart", "neverSynced powerLost recovered", 1),
                        finding("ack-survives-restart", "neverSynced powerLost", 1)))
                .containsExactly("etcd-unsynced-recovery", "");
    }

    @ParameterizedTest
    @CsvSource({"1, mine", "2, ''"})
    void limitsTheTotalOfAllFindings(int count, String expected) {
        ApplicableBugs bugs = new ApplicableBugs(
                KnownBug.parse("- {id: mine, reason: r, max-violations: 3, match: [{anomaly: ack-kept}]}"),
                ApplicableBugs.NONE.system(),
                Map.of(),
                FirstLoss.NONE);
        assertThat(excuses(bugs, finding("ack-kept", "restarted", 2), finding("ack-kept", "powerLost", count)))
                .containsOnly(expected);
    }

    @ParameterizedTest
    @CsvSource({"n3, 17, mine", "n2, 17, ''", "n3, 2, ''"})
    void aFaultMustHaveCostTheLeaderItsTerm(String node, int second, String expected) {
        defined = KnownBug.parse(
                "- {id: mine, reason: r, system: etcd, match: [{anomaly: ack-kept, after: {fault: pause, within: 1m, node: replaced-leader}}]}");
        fault("pause", "", node, second, second + 3);
        report(finding("ack-kept", "restarted", 1, new Occurrence("n1", nanos(30))));
        assertThat(classify("etcd", ETCD).failures()).extracting(Failure::bug).containsExactly(expected);
    }

    @Test
    void aLeaderThatNeverConfirmsAReadIndexFailsUnderTheShippedBaseline() {
        staleRead("a", 2);
        Finding known = finding("read-index-confirmed", "reportedCommitted", 30);
        report(known);
        assertThat(verdict("ratis", RATIS, shippedBaseline()).verdict()).isEqualTo(Verdict.VALID);

        report(known, finding("read-index-confirmed", "retried", 2));
        assertThat(failures("ratis", RATIS))
                .contains("30 read-index-confirmed ratis-linearizable-reads", "2 read-index-confirmed");
        assertThat(verdict("ratis", RATIS, shippedBaseline()).verdict()).isEqualTo(Verdict.INVALID);
    }

    @ParameterizedTest
    @CsvSource({"release, VALID", "custom, INVALID"})
    void acceptsAStaleIndexUnderALeaseOnlyInARelease(String build, Verdict expected) {
        call("a", 0, 1, "write", 1L, 1L);
        call("a", 0, 2, "read", null, 1L);
        report(finding("read-index-current", "staleLeader", 1));

        assertThat(verdict("ratis", Map.of("version", "3.3.0", "read", "lease", "build", build), shippedBaseline())
                        .verdict())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"37, ratis-linearizable-reads", "39, none"})
    void attributesNothingLongAfterTheLastFaultOrElection(double second, String expected) {
        roles.removeIf(change -> change.time() == nanos(22.1));
        staleRead("a", 2);
        call("a", 2, second, "read", null, 3L);

        assertThat(outcome("ratis", RATIS)).isEqualTo(expected);
    }

    /** The fault hits n3 from second 17 to 22, and so explains the first violation. */
    @ParameterizedTest
    @CsvSource({"n3, 27, 2, mine", "n3, 27.1, 2, ''", "n3, 16, 2, ''", "n2, 23, 2, ''", "n3, 23, 3, ''"})
    void aPrecedingFaultMustExplainEveryViolationOfAFinding(String member, double second, int count, String expected) {
        defined = KnownBug.parse(
                "- {id: mine, reason: r, system: etcd, match: [{anomaly: ack-kept, after: {fault: kill, within: 5s}}]}");
        fault("kill", "");
        report(finding(
                "ack-kept",
                "restarted",
                count,
                new Occurrence("n3", nanos(20)),
                new Occurrence(member, nanos(second))));

        assertThat(classify("etcd", ETCD).failures()).extracting(Failure::bug).containsExactly(expected);
        assertThat(classify("ratis", RATIS).failures()).extracting(Failure::bug).containsExactly("");
    }

    @ParameterizedTest
    @CsvSource({
        "3.3.0, LeaderStateImpl.getCurrentTerm, LogAppenderDaemon.run, ratis-appender-term-assertion",
        "3.4.0, LeaderStateImpl.getCurrentTerm, LogAppenderDaemon.run, ratis-appender-term-assertion",
        "2.0.0, LeaderStateImpl.getCurrentTerm, LogAppenderDaemon.run, ''",
        "3.3.0, LeaderStateImpl.commitIndex,    LogAppenderDaemon.run, ''",
        "3.3.0, LeaderStateImpl.getCurrentTerm, StateMachineUpdater.run, ''"
    })
    void explainsOneAssertionOfALogAppender(String version, String method, String thread, String bug) {
        staleRead("a", 2);
        RunRecord run = record("ratis", Map.of("version", version));
        Incident.Failed error = new Incident.Failed(
                nanos(20),
                SystemFailure.INTERNAL_ERROR,
                "IllegalStateException in " + method,
                List.of("n3"),
                "",
                Incident.NodeFacts.NONE,
                List.of("\tat " + method + "(A.java:1)", "\tat " + thread + "(B.java:2)"));

        assertThat(ApplicableBugs.of(PLUGINS.system("ratis"), run.info(), List.of())
                        .behind(run, error.evidence())
                        .map(KnownBug::id)
                        .orElse(""))
                .isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "3.2.2, release, ignored member, from its leader n1, ratis-abandoned-follower",
        "3.2.2, release, member,         from its leader n1, ratis-abandoned-follower",
        "3.2.1, release, member,         from its leader n1, ''",
        "3.3.0, release, member,         from its leader n1, ''",
        "3.2.2, release, no read,        from its leader n1, ''",
        "3.2.2, release, member,         before the heal,    ''"
    })
    void explainsALaggingMemberByAnErrorOfItsLeader(
            String version, String build, String stall, String source, String bug) {
        String line = source + ": NullPointerException: n1->n3: Previous TermIndex not found for firstIndex = 27";

        assertThat(bugBehindStall(Map.of("version", version, "build", build), stall, List.of(), List.of(line)))
                .isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({"3.0.1, true, ratis-rejected-snapshot", "3.0.1, false, ''", "3.1.0, true, ''"})
    void explainsALoopByASnapshotThatIsStillRejected(String version, boolean duringHeal, String bug) {
        Incident.LoggedError error = new Incident.LoggedError(
                "IllegalStateException: n3 log's commit index is 14, last included index in snapshot is 14",
                duringHeal);
        Map<String, String> release = Map.of("version", version, "build", "release");

        assertThat(bugBehindStall(release, "message loop", List.of(error), List.of()))
                .isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({"release, true, ratis-append-gap", "release, false, ''"})
    void explainsALaggingMemberByEntriesThatItStillRejects(String build, boolean duringHeal, String bug) {
        Incident.LoggedError error = new Incident.LoggedError(
                "IllegalStateException: gap between start index 29 and first entry to append 44", duringHeal);

        assertThat(bugBehindStall(Map.of("version", "3.3.0", "build", build), "member", List.of(error), List.of()))
                .isEqualTo(bug);
    }

    @ParameterizedTest
    @CsvSource({
        "unanswered write, StatusRuntimeException: UNAVAILABLE: connection reset, ratis-stalled-requests",
        "unanswered write, IllegalStateException: available = -1 < 0,             ratis-stalled-requests",
        "unanswered write, NullPointerException: entry,                           ''",
        "unanswered read,  StatusRuntimeException: UNAVAILABLE: connection reset, ''"
    })
    void explainsAnUnansweredWriteByAnErrorOfItsLeader(String stall, String error, String bug) {
        assertThat(bugBehindStall(RATIS, stall, List.of(new Incident.LoggedError(error, false)), List.of()))
                .isEqualTo(bug);
        assertThat(bugBehindStall(RATIS, stall, List.of(), List.of())).isEmpty();
    }

    private String bugBehindStall(
            Map<String, String> versions, String signature, List<Incident.LoggedError> errors, List<String> log) {
        staleRead("a", 2);
        RunRecord run = record("ratis", versions);
        Incident.Failed stall = new Incident.Failed(
                nanos(20),
                SystemFailure.NO_PROGRESS,
                signature,
                List.of("n3"),
                "n3 did not apply a new write",
                Incident.NodeFacts.NONE.withErrors(errors),
                log);
        return ApplicableBugs.of(PLUGINS.system("ratis"), run.info(), List.of())
                .behind(run, stall.evidence())
                .map(KnownBug::id)
                .orElse("");
    }

    private Finding finding(String rule, String fact, int count, Occurrence... occurrences) {
        return new Finding(
                rule,
                "",
                List.of(fact.split(" ")),
                Optional.empty(),
                count,
                "n3 broke the rule",
                List.of(new Step(nanos(20), "n3", "n2", "message", Optional.empty())),
                List.of(occurrences));
    }

    private void report(Finding... findings) {
        others = List.of(reportOf(findings).result(ProtocolMode.AUTO));
    }

    private static ProtocolReport reportOf(Finding... findings) {
        return new ProtocolReport(9, 9, 1, 0, Map.of(), 0, List.of(findings), List.of(), List.of(), Optional.empty());
    }

    private static Stream<String> excuses(ApplicableBugs bugs, Finding... findings) {
        return bugs.excuse(reportOf(findings)).findings().stream()
                .map(finding -> finding.knownBug().orElse(""));
    }
}
