package io.schism.ratis.spi.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.workloads.client.StoreException.Kind;
import org.apache.ratis.protocol.exceptions.ReadIndexException;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class LocalServerTest {
    @Test
    void reportsUnavailableWhenFollowerCannotReachLeader() {
        assertThat(LocalServer.kind(new ReadIndexException("Leader is unknown."), false))
                .isEqualTo(Kind.UNAVAILABLE);
        assertThat(LocalServer.kind(Status.UNAVAILABLE.asRuntimeException(), false))
                .isEqualTo(Kind.UNAVAILABLE);
        assertThat(LocalServer.kind(Status.DEADLINE_EXCEEDED.asRuntimeException(), false))
                .isEqualTo(Kind.UNAVAILABLE);
    }

    @Test
    void reportsUnavailableWhenChannelToKilledLeaderCloses() {
        assertThat(LocalServer.kind(
                        Status.UNKNOWN.withDescription("channel closed").asRuntimeException(), false))
                .isEqualTo(Kind.UNAVAILABLE);
        assertThat(LocalServer.kind(Status.UNKNOWN.asRuntimeException(), false)).isEqualTo(Kind.OTHER);
    }

    @Test
    void keepsOtherFailuresUnexpected() {
        assertThat(LocalServer.kind(Status.INTERNAL.asRuntimeException(), false))
                .isEqualTo(Kind.OTHER);
        assertThat(LocalServer.kind(new IllegalStateException(), false)).isEqualTo(Kind.OTHER);
    }
}
