package io.schism.api.spi.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Node;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class NodePollTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final Node N3 = new Node("n3");

    @Test
    void picksMostFrequentNodeAndBreaksTiesByName() {
        assertThat(NodePoll.mostFrequent(List.of(N2, N1, N2))).contains(N2);
        assertThat(NodePoll.mostFrequent(List.of(N3, N1))).contains(N1);
        assertThat(NodePoll.mostFrequent(List.of())).isEmpty();
    }

    @Test
    void returnsMajorityLeaderWhenOneNodeHangs() {
        Semaphore never = new Semaphore(0);
        try {
            assertThat(NodePoll.leader(
                            List.of(N1, N2, N3),
                            node -> {
                                if (node.equals(N1)) {
                                    never.acquireUninterruptibly();
                                }
                                return Optional.of(N1);
                            },
                            responses -> List.copyOf(responses.values())))
                    .contains(N1);
        } finally {
            never.release();
        }
    }

    @Test
    void outvotesStaleLeaderThatRespondsFirst() {
        CompletableFuture<Node> majorityView = new CompletableFuture<>();

        assertThat(NodePoll.leader(
                        List.of(N1, N2, N3),
                        node -> Optional.of(node.equals(N1) ? N1 : majorityView.join()),
                        responses -> {
                            if (responses.containsKey(N1)) {
                                majorityView.complete(N2);
                            }
                            return List.copyOf(responses.values());
                        }))
                .contains(N2);
    }

    @Test
    void omitsNodesThatThrowOrDoNotRespond() {
        assertThat(NodePoll.query(List.of(N1, N2, N3), node -> {
                    if (node.equals(N1)) {
                        throw new IllegalStateException("down");
                    }
                    return node.equals(N2) ? Optional.<String>empty() : Optional.of("up");
                }))
                .containsExactly(java.util.Map.entry(N3, "up"));
    }
}
