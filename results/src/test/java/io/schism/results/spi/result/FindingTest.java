package io.schism.results.spi.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Anomaly;
import io.schism.checkers.spi.check.Harm;
import io.schism.results.spi.spec.Needs;
import io.schism.results.spi.verdict.Diagnosis;
import io.schism.results.spi.verdict.Failure;
import io.schism.results.spi.verdict.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how findings are grouped and ranked. */
class FindingTest {
    private static final TestTarget ETCD = new TestTarget("etcd 3.7.5, local", "etcd", "etcd 3.7.5", false);
    private static final TestTarget RATIS = new TestTarget("ratis 3.3.0, local", "ratis", "ratis 3.3.0", false);
    private static final Anomaly RULE = Anomaly.of("ack-synced");

    @Test
    void unexplainedFindingsJoinThroughAChainOfCausesButNeverAKnownBugOrOtherSoftware() {
        Finding lost = found(ETCD, Status.OLD, "", Anomaly.LOST_WRITE, "power");
        Finding known = found(ETCD, Status.OLD, "bug", Anomaly.LOST_WRITE, "power");
        Finding stale = found(ETCD, Status.OLD, "", Anomaly.STALE_READ, "pause");
        Finding other = found(RATIS, Status.OLD, "", Anomaly.LOST_WRITE, "power");
        Finding link = found(ETCD, Status.OLD, "", Anomaly.STALE_READ, "power");

        assertThat(Finding.group(List.of(lost, known, stale, other, link), finding -> finding))
                .containsExactly(List.of(lost, stale, link), List.of(known), List.of(other));
    }

    @Test
    void ranksNewBeforeOldAndAKnownBugByTheHarmThatItLeadsTo() {
        Finding fresh = found(ETCD, Status.NEW, "", RULE, "");
        Finding stale = found(ETCD, Status.OLD, "reads", Anomaly.STALE_READ, "");
        Finding rule = found(ETCD, Status.OLD, "acks", RULE, "");

        assertThat(Stream.of(stale, rule, fresh).sorted(Finding.WORST_FIRST)).containsExactly(fresh, rule, stale);
        assertThat(rule.risk()).isEqualTo(Harm.DATA_LOSS);
    }

    @Test
    void onlyHarmRanksTheFindingsThatPass() {
        Finding known = found(ETCD, Status.NEW, "loss", Anomaly.LOST_WRITE, "");
        Finding fresh = found(ETCD, Status.NEW, "", RULE, "");
        Finding rule = found(ETCD, Status.OLD, "", RULE, "");
        Finding loss = found(ETCD, Status.ACCEPTED, "loss", Anomaly.LOST_WRITE, "");

        assertThat(Stream.of(rule, loss, known, fresh).sorted(Finding.WORST_FIRST))
                .containsExactly(fresh, known, loss, rule);
    }

    private static Finding found(TestTarget target, Status status, String bug, Anomaly anomaly, String cause) {
        Anomaly leadsTo = bug.equals("acks") ? Anomaly.LOST_WRITE : anomaly;
        return new Finding(
                bug,
                target,
                status,
                Harm.of(anomaly),
                List.of(new Failure("checker", anomaly, bug, 1, "")),
                Optional.empty(),
                List.of(anomaly),
                1,
                new Diagnosis(cause, "", "", leadsTo, new Needs(List.of(), Map.of(), false)),
                0,
                "",
                "",
                false);
    }
}
