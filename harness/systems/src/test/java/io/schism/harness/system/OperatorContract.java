package io.schism.harness.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.harness.Await;
import io.schism.harness.SharedCluster;
import io.schism.harness.environment.Environment;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.target.AdminControl;
import io.schism.nemesis.target.AdminControl.Action;
import io.schism.nemesis.target.MembershipControl;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProcessControl.State;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Contract tests for administrative operations. They share a real three-node cluster, and each test must restore its
 * membership.
 */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class OperatorContract {
    /** Timeout for calls that must succeed, even on a busy machine. */
    private static final Duration CALL = Duration.ofSeconds(20);
    /** Timeout for calls that may get no response. */
    private static final Duration QUESTION = Duration.ofSeconds(3);

    private static final Duration START = SharedCluster.READY;

    @RegisterExtension
    @SuppressWarnings("this-escape") // the cluster calls back only when the first test starts
    final SharedCluster<Environment> cluster = new SharedCluster<>(this::system, this::environment);

    protected Environment environment;
    protected TestedSystem system;
    protected Stores stores;
    protected MembershipControl membership;
    protected AdminControl admin;

    protected abstract TestedSystem system();

    protected abstract Environment environment(Path directory);

    @BeforeEach
    void look() {
        environment = cluster.environment();
        system = cluster.system();
        stores = system.stores(environment, CALL);
        membership = system.membership(environment).orElseThrow();
        admin = system.admin(environment).orElseThrow();
    }

    @Test
    void replacesAWipedLeader() {
        Node leader = cluster.awaitReady();
        put("kept", "1");
        environment.processes().kill(leader);
        membership.remove(leader);
        assertThat(membership.members()).hasSize(2).doesNotContain(leader);
        assertThat(membership.views())
                .as("each member's local view")
                .isNotEmpty()
                .doesNotContainKey(leader)
                .containsValue(membership.members());
        put("meanwhile", "2");

        long discarded = membership.discard(leader);
        long bytes = membership.readmit(leader);

        assertThat(bytes).isGreaterThanOrEqualTo(discarded).isPositive();
        assertThatThrownBy(() -> membership.discard(leader)).hasMessageContaining("is still a member");
        assertThat(environment.processes().state(leader)).isEqualTo(State.DEAD);
        environment.processes().start(leader);
        cluster.awaitReady();
        assertThat(membership.members()).isEqualTo(environment.nodes());
        assertThat(read(leader, "kept")).contains("1");
        assertThat(read(leader, "meanwhile")).contains("2");
    }

    @Test
    void growsByANodeThatCatchesUpAndDismissesIt() {
        put("before", "1");

        Node grown = membership.grow();

        assertThat(grown).isNotIn(environment.nodes());
        assertThat(membership.members()).hasSize(4).contains(grown);
        assertThat(system.healthy(environment, grown, CALL)).isTrue();
        try (Session session = system.session(environment.clientAddress(grown), CALL)) {
            assertThat(session.ability(KeyValue.class).orElseThrow().get("before"))
                    .map(Versioned::value)
                    .contains("1");
        }
        membership.dismiss(grown);
        assertThat(environment.processes().state(grown)).isEqualTo(State.DEAD);
        assertThat(membership.members()).isEqualTo(environment.nodes());
        cluster.awaitReady();
    }

    /** Checks that a member cannot be removed without a quorum. Slow, so only one subclass runs it. */
    protected final void seesNothingChangedWithoutAMajority() {
        Node leader = cluster.awaitReady();
        List<Node> others = environment.nodes().stream()
                .filter(node -> !node.equals(leader))
                .toList();
        others.forEach(environment.processes()::kill);
        try {
            assertThatThrownBy(() -> membership.remove(others.get(0)))
                    .isInstanceOf(FaultException.class)
                    .hasMessageContaining("the cluster failed to remove " + others.get(0));
        } finally {
            others.forEach(environment.processes()::start);
        }
        cluster.awaitReady();
        assertThat(membership.members()).isEqualTo(environment.nodes());
    }

    @Test
    void handsLeadershipOver() {
        Node before = cluster.awaitReady();
        Node next = environment.nodes().stream()
                .filter(node -> !node.equals(before))
                .findFirst()
                .orElseThrow();

        Await.until(next + " leads", START, () -> {
            // Ratis updates a follower's match index only from responses to new entries. If the last response was lost,
            // an idle leader never considers that follower up to date.
            put("busy", "1");
            try {
                admin.transferLeadership(next);
            } catch (FaultException refused) {
                // On a busy machine the election can fail, and another node may lead for a while.
            }
            return system.leader(environment, QUESTION).filter(next::equals);
        });
        assertThatThrownBy(() -> admin.transferLeadership(next)).hasMessageContaining("is already the leader");
    }

    @Test
    void doesWhatItDoesNotRefuse() {
        cluster.awaitReady();
        for (int i = 0; i < 20; i++) {
            put("old", "v" + i);
        }
        for (Action action : Action.values()) {
            Optional<String> refusal = admin.refusal(action);
            for (Node node : environment.nodes()) {
                if (refusal.isEmpty()) {
                    assertThat(admin.perform(action, node)).matches(answer(action));
                }
            }
        }
        assertThat(read(environment.nodes().get(2), "old")).contains("v19");
    }

    /** Returns a regular expression for the expected result of the action. */
    protected abstract String answer(Action action);

    private void put(String key, String value) {
        SystemContract.succeeds("a put", START, () -> {
            try (Session session = stores.open(someoneAlive())) {
                return session.ability(KeyValue.class).orElseThrow().put(key, value);
            }
        });
    }

    private int someoneAlive() {
        return environment.nodes().stream()
                .filter(node -> environment.processes().state(node) == State.RUNNING)
                .findFirst()
                .map(environment.nodes()::indexOf)
                .orElse(0);
    }

    private Optional<String> read(Node node, String key) {
        return SystemContract.succeeds("a read", START, () -> {
            try (Session session = stores.open(environment.nodes().indexOf(node))) {
                return session.ability(KeyValue.class).orElseThrow().get(key).map(Versioned::value);
            }
        });
    }
}
