package io.schism.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.Await;
import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.api.system.Membership;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.MembershipControl;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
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
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    /** Timeout for calls that may get no response. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration START_TIMEOUT = SharedCluster.READY_TIMEOUT;

    @RegisterExtension
    @SuppressWarnings("this-escape") // the cluster calls back only when the first test starts
    final SharedCluster<Environment> cluster = new SharedCluster<>(this::system, this::environment);

    protected Environment environment;
    protected Database system;
    protected SessionFactory stores;
    protected MembershipControl membership;
    protected AdminControl admin;

    protected abstract Database system();

    protected abstract Environment environment(Path directory);

    @BeforeEach
    void setUp() {
        environment = cluster.environment();
        system = cluster.system();
        stores = ClientContext.sessions(system, environment, "register", CALL_TIMEOUT);
        membership = ((Membership) system).membership(environment);
        admin = ((Administration) system).admin(environment);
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
    void addsNodeThatCatchesUpAndRemovesIt() {
        put("before", "1");

        Node addedNode = membership.grow();

        assertThat(addedNode).isNotIn(environment.nodes());
        assertThat(membership.members()).hasSize(4).contains(addedNode);
        assertThat(Readiness.isReady(system, ClientContext.of(environment, addedNode, CALL_TIMEOUT)))
                .isTrue();
        try (Session session = system.connect(ClientContext.of(environment, addedNode, CALL_TIMEOUT))) {
            assertThat(session.capability(KeyValue.class).orElseThrow().get("before"))
                    .map(Versioned::value)
                    .contains("1");
        }
        membership.removeAdded(addedNode);
        assertThat(environment.processes().state(addedNode)).isEqualTo(State.DEAD);
        assertThat(membership.members()).isEqualTo(environment.nodes());
        cluster.awaitReady();
    }

    /** Checks that a member cannot be removed without a quorum. Slow, so only one subclass runs it. */
    protected final void assertMembershipUnchangedWithoutQuorum() {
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
    void transfersLeadership() {
        Node before = cluster.awaitReady();
        Node next = environment.nodes().stream()
                .filter(node -> !node.equals(before))
                .findFirst()
                .orElseThrow();

        Await.until(next + " leads", START_TIMEOUT, () -> {
            // Keep writing, because Ratis transfers leadership only to a follower that it knows to be up to date.
            put("busy", "1");
            try {
                admin.transferLeadership(next);
            } catch (FaultException refused) {
                // On a busy machine the election can fail, and another node may lead for a while.
            }
            return Leadership.of(system).leader(environment, PROBE_TIMEOUT).filter(next::equals);
        });
        assertThatThrownBy(() -> admin.transferLeadership(next)).hasMessageContaining("is already the leader");
    }

    @Test
    void performsEverySupportedAction() {
        cluster.awaitReady();
        for (int i = 0; i < 20; i++) {
            put("old", "v" + i);
        }
        // A log roll would slow down the other tests of this cluster.
        for (Action action : EnumSet.complementOf(EnumSet.of(Action.ROLL_LOG))) {
            Optional<String> refusal = admin.unsupportedReason(action);
            for (Node node : environment.nodes()) {
                if (refusal.isEmpty()) {
                    assertThat(admin.perform(action, node)).matches(expectedResultPattern(action));
                }
            }
        }
        assertThat(read(environment.nodes().get(2), "old")).contains("v19");
    }

    /** Returns a regular expression for the result message that this system returns for the admin action. */
    protected abstract String expectedResultPattern(Action action);

    private void put(String key, String value) {
        SystemContract.retryUntilSuccess("a put", START_TIMEOUT, () -> {
            try (Session session = stores.open(runningNodeIndex())) {
                return session.capability(KeyValue.class).orElseThrow().put(key, value);
            }
        });
    }

    private int runningNodeIndex() {
        return environment.nodes().stream()
                .filter(node -> environment.processes().state(node) == State.RUNNING)
                .findFirst()
                .map(environment.nodes()::indexOf)
                .orElse(0);
    }

    private Optional<String> read(Node node, String key) {
        return SystemContract.retryUntilSuccess("a read", START_TIMEOUT, () -> {
            try (Session session = stores.open(environment.nodes().indexOf(node))) {
                return session.capability(KeyValue.class).orElseThrow().get(key).map(Versioned::value);
            }
        });
    }
}
