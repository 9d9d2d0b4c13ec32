package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.lockstep.LockStep.Request;
import io.schism.lockstep.LockStep.Response;
import io.schism.lockstep.spi.engine.checks.FactFinder;
import io.schism.lockstep.spi.engine.checks.ListCheck;
import io.schism.lockstep.spi.engine.log.EpisodeLog;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SteppedClientsTest {
    private static final Node N1 = ClusterShape.node(1);
    private static final Node N2 = ClusterShape.node(2);

    private final EpisodeLog log = new EpisodeLog(false);
    private final SteppedClients clients = new SteppedClients(log);
    private final FactFinder facts = new FactFinder(log.facts());

    @Test
    void detectsALinearizableReadThatMissesAnAcknowledgedWrite() {
        succeed(N1, clients.nextAppend(false));
        succeed(N2, new Request.Read(false));

        assertThat(historyVerdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void comparesNothingOnlyUntilAReadMeetsAnElement() {
        succeed(N1, new Request.Read(false));
        assertThat(historyVerdict()).isEqualTo(Verdict.VALID);
        assertThat(ListCheck.consistency(clients, facts).reason()).contains("no read and write to compare");

        succeed(N1, new Request.Read(false), 1L); // which nobody has written
        assertThat(historyVerdict()).isEqualTo(Verdict.INVALID);
    }

    @Test
    void allowsALocalReadToBeStale() {
        succeed(N1, clients.nextAppend(false));
        succeed(N1, new Request.Read(false), 1L);
        succeed(N2, new Request.Read(true));

        assertThat(historyVerdict()).isEqualTo(Verdict.VALID);
        assertThat(ListCheck.replicas(clients).verdict()).isEqualTo(Verdict.VALID);
    }

    @Test
    void detectsReplicasThatDisagreeOnTheOrder() {
        succeed(N1, new Request.Read(true), 1L, 2L, 3L);
        succeed(N2, new Request.Read(true), 1L, 3L);

        assertThat(ListCheck.replicas(clients).verdict()).isEqualTo(Verdict.INVALID);
        assertThat(ListCheck.replicas(clients).reason())
                .contains("n2 returned the writes [1, 3]", "n1 had returned [1, 2, 3]");
    }

    @Test
    void leavesAWriteIndeterminateAfterAnErrorOrACrash() {
        clients.complete(
                clients.invoke(N1, clients.nextAppend(false), Optional.empty()),
                new Response(Optional.of("timed out"), List.of()));
        var unused = clients.invoke(N1, clients.nextAppend(false), Optional.empty());
        clients.abandon(N1);
        succeed(N2, new Request.Read(false), 1L, 2L);

        assertThat(clients.history().operations())
                .filteredOn(operation -> operation.type() == Operation.Type.INFO)
                .hasSize(2);
        assertThat(historyVerdict()).isEqualTo(Verdict.VALID);
    }

    private void succeed(Node node, Request request, Long... elements) {
        clients.complete(
                clients.invoke(node, request, Optional.empty()), new Response(Optional.empty(), List.of(elements)));
    }

    private Verdict historyVerdict() {
        return ListCheck.consistency(clients, facts).verdict();
    }
}
