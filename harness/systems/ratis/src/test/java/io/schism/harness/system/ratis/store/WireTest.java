package io.schism.harness.system.ratis.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.checkers.replay.Comparison;
import io.schism.checkers.replay.Comparison.Operator;
import io.schism.checkers.replay.KeyRange;
import io.schism.checkers.replay.StoreRequest.Append;
import io.schism.checkers.replay.StoreRequest.Column;
import io.schism.checkers.replay.StoreRequest.Delete;
import io.schism.checkers.replay.StoreRequest.Get;
import io.schism.checkers.replay.StoreRequest.Put;
import io.schism.checkers.replay.StoreRequest.Txn;
import io.schism.workloads.client.StoreException.Kind;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class WireTest {
    private static final Txn EVERYTHING = new Txn(
            List.of(
                    new Comparison("a", Column.VALUE, Operator.NOT_EQUAL, "ü € 𝄞"),
                    new Comparison("b", Column.CREATED, Operator.LESS, -7L)),
            List.of(new Get("a"), new Put("b", "", 0, true), new Append("c", "x".repeat(100_000))),
            List.of(new Delete(KeyRange.prefix("d"), false)));

    static Stream<Request> requests() {
        return Stream.of(
                new Request.Execute(EVERYTHING, false),
                new Request.Execute(new Get("a"), true),
                new Request.Inspect(42),
                new Request.TakeSnapshot(),
                new Request.TransferLeadership("n2"),
                new Request.Members(),
                new Request.ChangeMembers("n6", "192.0.2.6:1", "n2"));
    }

    static Stream<Reply> replies() {
        return Stream.of(
                new Reply.Result("{\"at\":9}"),
                new Reply.Done(12),
                new Reply.MemberList(List.of("n1", "n2")),
                new Reply.Status(new NodeReport("n1", "LEADER", true, 4, "n1", "", 8, 7, -1, 7, true, -3)),
                new Reply.Failure(Kind.LEADER_CHANGED, "why"));
    }

    @ParameterizedTest
    @MethodSource("requests")
    void roundTripsRequests(Request request) {
        assertThat(Wire.request(Wire.encode(request))).isEqualTo(request);
    }

    @ParameterizedTest
    @MethodSource("replies")
    void roundTripsReplies(Reply reply) {
        assertThat(Wire.reply(Wire.encode(reply))).isEqualTo(reply);
    }

    @Test
    void rejectsMalformedMessages() {
        assertThatThrownBy(() -> Wire.request(new byte[] {99})).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> Wire.reply(new byte[0])).isInstanceOf(UncheckedIOException.class);
    }
}
