package io.schism.ratis.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CallbackContractTest {
    private final CallbackContract contract = new CallbackContract();

    @BeforeEach
    void start() {
        contract.snapshotLoaded(3);
        contract.logOpened(TermIndex.valueOf(1, 5));
    }

    @Test
    void entriesFollowEachOtherOrASnapshot() {
        contract.delivered(4);
        contract.snapshotLoaded(9);
        contract.delivered(10);
        assertThat(broken()).isEmpty();

        contract.delivered(12);
        assertThat(broken()).containsOnlyKeys("apply-order");
    }

    @Test
    void leadersAndAppliedConfigurationsAreAnnounced() {
        RaftPeerId leader = RaftPeerId.valueOf("n1");
        contract.delivered(4);
        assertThat(contract.check(leader, true, 4))
                .containsOnlyKeys("leader-notified", "role-notified", "configuration-notified");

        contract.leaderChanged(leader);
        contract.leading(true);
        contract.configured(4);
        assertThat(contract.check(leader, true, 4)).isEmpty();
        assertThat(broken()).containsOnlyKeys("role-notified");
    }

    @Test
    void aRepeatedLeaderBreaksOnlyTheNextCheck() {
        contract.leaderChanged(RaftPeerId.valueOf("n1"));
        contract.leaderChanged(RaftPeerId.valueOf("n1"));

        assertThat(broken()).containsOnlyKeys("leader-notified");
        assertThat(broken()).isEmpty();
    }

    @Test
    void everyTransactionEnds() {
        TransactionContext transaction = new BaseStateMachine().startTransaction(entry(1, 6), RaftPeerRole.LEADER);
        contract.started(transaction);
        assertThat(broken()).containsOnlyKeys("transactions-ended");

        contract.ended(List.of(transaction));
        assertThat(broken()).isEmpty();
    }

    @Test
    void onlyARecoveredEntryIsAppliedWithoutItsData() {
        contract.dataNeeded(entry(1, 4));
        assertThat(broken()).isEmpty();

        contract.dataNeeded(entry(2, 5));
        assertThat(broken()).containsOnlyKeys("data-written");
    }

    @Test
    void dataIsFlushedAndIsTruncatedBeforeItIsReplaced() {
        contract.dataWritten(entry(1, 6));
        assertThat(broken()).containsOnlyKeys("data-flushed");

        contract.dataTruncated(6);
        contract.dataWritten(entry(2, 6));
        contract.dataFlushed(6);
        assertThat(broken()).isEmpty();

        contract.dataWritten(entry(3, 6));
        assertThat(broken()).containsOnlyKeys("data-truncated");
    }

    private Map<String, String> broken() {
        return contract.check(null, false, 3);
    }

    private static LogEntryProto entry(long term, long index) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        entry.getStateMachineLogEntryBuilder().setCallId(index);
        return entry.build();
    }
}
