package io.schism.ratis.spi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.workloads.client.StoreException.Kind;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class WireTest {
    static Stream<Request> requests() {
        return Stream.of(
                new Request.Execute(new byte[100_000], false),
                new Request.Execute(new byte[] {1, 2}, true),
                new Request.Inspect(42),
                new Request.TakeSnapshot(),
                new Request.TransferLeadership("n2"),
                new Request.Members(),
                new Request.Reconfigure(),
                new Request.Attempt(new byte[] {1}, new UUID(2, 3), 4, 5),
                new Request.ChangeMembers("n6", "192.0.2.6:1", "n2"));
    }

    static Stream<Reply> replies() {
        return Stream.of(
                new Reply.Result(new byte[] {3}),
                new Reply.Done(12),
                new Reply.MemberList(List.of("n1", "n2"), List.of("n3"), 4, 5),
                new Reply.Status(new NodeReport("n1", "LEADER", true, 4, "n1", "", 8, 7, -1, 7, true, -3)),
                new Reply.Failure(Kind.LEADER_CHANGED, "why"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void roundTripsRequests(Request request) {
        assertThat(Wire.request(Wire.encode(request)))
                .usingRecursiveComparison()
                .withEqualsForType(Arrays::equals, byte[].class)
                .isEqualTo(request);
    }

    @ParameterizedTest
    @MethodSource("replies")
    void roundTripsReplies(Reply reply) {
        assertThat(Wire.reply(Wire.encode(reply))).usingRecursiveComparison().isEqualTo(reply);
    }

    @Test
    void rejectsMalformedMessages() {
        assertThatThrownBy(() -> Wire.request(new byte[] {99})).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> Wire.reply(new byte[0])).isInstanceOf(UncheckedIOException.class);
    }
}
