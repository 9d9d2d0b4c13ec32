package io.schism.ratis.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.base.spi.thread.Deadline;
import io.schism.ratis.spi.node.RatisConfiguration;
import io.schism.workloads.client.StoreException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LibraryTransportTest {
    static Stream<Future<RaftClientReply>> failures() {
        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("n1"), RatisConfiguration.GROUP);
        return Stream.of(
                new CompletableFuture<>(),
                CompletableFuture.failedFuture(new NotLeaderException(member, null, List.of())),
                CompletableFuture.failedFuture(new LeaderSteppingDownException("n1 is stepping down")),
                CompletableFuture.failedFuture(new ConnectException()));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void leavesEveryFailureIndeterminateBecauseAnEarlierAttemptMayBeCommitted(Future<RaftClientReply> reply) {
        StoreException failure = catchThrowableOfType(
                StoreException.class, () -> LibraryTransport.await(reply, Deadline.after(Duration.ZERO)));

        assertThat(failure.definite()).isFalse();
    }
}
