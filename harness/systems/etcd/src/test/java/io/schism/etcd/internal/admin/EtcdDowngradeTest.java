package io.schism.etcd.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.com.google.protobuf.BoolValue;
import shaded.schism.com.google.protobuf.UnknownFieldSet;
import shaded.schism.com.google.protobuf.UnknownFieldSet.Field;
import shaded.schism.io.etcd.jetcd.api.StatusResponse;

class EtcdDowngradeTest {
    private final List<CancelAcknowledgement> effects = new ArrayList<>();

    @Test
    void failsAndCountsACancellationThatIsOnlyAcknowledged() {
        assertThatThrownBy(() -> EtcdDowngrade.cancelOnce("n1", () -> {}, () -> status(true), effects::add))
                .hasMessageContaining("still in progress");
        assertThat(effects).map(CancelAcknowledgement::effective).containsExactly(false);
    }

    @Test
    void countsOnlyTheCancellationThatEndsADowngrade() {
        AtomicBoolean inProgress = new AtomicBoolean(true);

        EtcdDowngrade.cancelOnce("n1", () -> inProgress.set(false), () -> status(inProgress.get()), effects::add);
        EtcdDowngrade.cancelOnce("n1", () -> inProgress.set(false), () -> status(inProgress.get()), effects::add);

        assertThat(effects).map(CancelAcknowledgement::effective).containsExactly(true);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 7, 2, 10, false",
        "5, 7, 2, 10, true",
        "1, 0, 2, 10, true",
        "1, 7, 3, 10, true",
        "1, 7, 2, 5001, true"
    })
    void onlyATimeoutAnElectionOrABacklogHindersAMember(
            int seconds, long leader, long term, long commit, boolean hindered) {
        StatusResponse before =
                StatusResponse.newBuilder().setLeader(7).setRaftTerm(2).build();
        StatusResponse after = StatusResponse.newBuilder()
                .setLeader(leader)
                .setRaftTerm(term)
                .setRaftIndex(commit)
                .build();

        assertThat(new CancelAcknowledgement("n1", Duration.ofSeconds(seconds), before, after).hindered())
                .isEqualTo(hindered);
    }

    private static StatusResponse status(boolean downgrading) {
        Field downgradeInfo = Field.newBuilder()
                .addLengthDelimited(BoolValue.of(downgrading).toByteString())
                .build();
        return StatusResponse.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(13, downgradeInfo).build())
                .build();
    }
}
