package io.schism.api.spi.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.cluster.NotAppliedException;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Outcome;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientOutcomesTest {
    @Test
    void distinguishesRejectionFromUnavailability() {
        Outcome unavailableOutcome = ClientOutcomes.of(
                (operation, arguments) -> {
                    throw new NotAppliedException("Connection refused");
                },
                "read",
                List.of(),
                Outcome::ok);
        Outcome rejectedOutcome = ClientOutcomes.of(
                (operation, arguments) -> {
                    throw NotAppliedException.preconditionFailed("the transaction was aborted");
                },
                "read",
                List.of(),
                Outcome::ok);

        assertThat(unavailableOutcome)
                .usingRecursiveComparison()
                .ignoringFields("cause")
                .isEqualTo(Outcome.refused(ErrorKind.NOT_APPLIED, "not applied: Connection refused"));
        assertThat(rejectedOutcome)
                .usingRecursiveComparison()
                .ignoringFields("cause")
                .isEqualTo(Outcome.fail("the node refused: the transaction was aborted"));
    }

    @Test
    void recordsNotLeaderAsItsOwnKindOfDefiniteFailure() {
        Outcome outcome = ClientOutcomes.of(
                (operation, arguments) -> {
                    throw NotAppliedException.notLeader("ask n2");
                },
                "write",
                List.of(),
                Outcome::ok);

        assertThat(outcome)
                .usingRecursiveComparison()
                .ignoringFields("cause")
                .isEqualTo(Outcome.refused(ErrorKind.NOT_LEADER, "not-leader: ask n2"));
    }

    @Test
    void expectsTimeoutsAndLostConnectionsButLeavesThemIndeterminate() {
        Map<Exception, ErrorKind> kinds = Map.of(
                new SocketTimeoutException(), ErrorKind.TIMEOUT,
                new IOException(new EOFException()), ErrorKind.UNAVAILABLE,
                new IOException("disk full"), ErrorKind.UNCLASSIFIED);

        kinds.forEach((thrown, kind) -> {
            Outcome outcome = ClientOutcomes.of(
                    (operation, arguments) -> {
                        throw thrown;
                    },
                    "write",
                    List.of(),
                    Outcome::ok);

            assertThat(outcome.type()).isEqualTo(Operation.Type.INFO);
            assertThat(outcome.errorKind()).isEqualTo(kind);
        });
    }

    @Test
    void normalizesEqualSetsToEqualLists() {
        assertThat(ClientOutcomes.normalize(new LinkedHashSet<>(List.of(3, 1, 2))))
                .isEqualTo(ClientOutcomes.normalize(new LinkedHashSet<>(List.of(1, 2, 3))));
        assertThat(ClientOutcomes.normalize(List.of(3, 1))).isEqualTo(List.of(3L, 1L));
    }
}
