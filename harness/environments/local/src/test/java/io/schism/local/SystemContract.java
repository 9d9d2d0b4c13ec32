package io.schism.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.schism.api.Await;
import io.schism.api.spi.admin.Readiness;
import io.schism.api.spi.contract.Contract;
import io.schism.api.system.Administration;
import io.schism.api.system.ClientContext;
import io.schism.api.system.ContractReport;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.local.internal.LocalEnvironment;
import io.schism.local.internal.LocalNodes;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.AdminControl.Action;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.KeyValue.Versioned;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.SessionFactory;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import io.schism.workloads.spi.catalog.Workloads;
import io.schism.workloads.spi.client.Replica;
import io.schism.workloads.spi.client.Replica.Digest;
import io.schism.workloads.spi.client.Replica.NodeStatus;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the {@link Contract} of every adapter, and the stricter tests that the built-in systems must pass. They share a
 * real three-node cluster, and each test uses its own keys.
 */
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class SystemContract {
    /** Timeout for calls that must succeed, even on a busy machine. */
    protected static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
    /** Timeout for calls that may get no response. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    protected static final Duration START_TIMEOUT = SharedCluster.READY_TIMEOUT;

    @RegisterExtension
    @SuppressWarnings("this-escape") // the cluster calls back only when the first test starts
    final SharedCluster<LocalEnvironment> cluster = new SharedCluster<>(
            this::system,
            directory -> LocalEnvironment.create(LocalNodes.layout(3, directory), Optional.empty(), Optional.empty()));

    protected LocalEnvironment environment;
    protected Database system;
    protected SessionFactory stores;
    protected Node leader;

    protected abstract Database system();

    @BeforeEach
    protected void awaitReady() {
        environment = cluster.environment();
        system = cluster.system();
        stores = ClientContext.sessions(system, environment, "register", CALL_TIMEOUT);
        leader = cluster.awaitReady();
    }

    protected int indexOf(Node node) {
        return environment.nodes().indexOf(node);
    }

    protected Node follower() {
        return environment.nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the links between this node and its peers, in both directions. Client links are not included. */
    protected List<Link> linksOf(Node node) {
        return environment.nodes().stream()
                .filter(other -> !other.equals(node))
                .flatMap(other -> Stream.of(new Link(node, other), new Link(other, node)))
                .toList();
    }

    @Test
    void everyNodeServesReadsAndWrites() {
        for (int node = 0; node < 3; node++) {
            try (Session session = stores.open(node)) {
                KeyValue store = session.capability(KeyValue.class).orElseThrow();
                String key = "key" + node;
                assertThat(store.get(key)).isEmpty();

                long first = store.put(key, "a");
                long second = store.put(key, "b");

                assertThat(second).isGreaterThan(first);
                for (int i = 0; i < 12; i++) { // the client rotates through several kinds of read
                    assertThat(store.get(key)).contains(new Versioned("b", 2, second));
                }
                assertThat(store.compareAndSet(key, "a", "c")).isFalse();
                assertThat(store.compareAndSet(key, "b", "c")).isTrue();
                assertThat(store.get(key)).map(Versioned::value).contains("c");
                assertThat(store.compareAndSet("absent" + node, "x", "y")).isFalse();
            }
        }
    }

    @Test
    void readsWritesMadeThroughAnotherNode() {
        try (Session writer = stores.open(0);
                Session reader = stores.open(1)) {
            KeyValue writes = writer.capability(KeyValue.class).orElseThrow();
            KeyValue reads = reader.capability(KeyValue.class).orElseThrow();
            for (int i = 0; i < 50; i++) {
                writes.put("seen", "v" + i);
                assertThat(reads.get("seen")).map(Versioned::value).contains("v" + i);
            }
        }
    }

    @Test
    void replacesKilledLeaderAndKeepsItsData() {
        try (Session session = stores.open(indexOf(leader))) {
            session.capability(KeyValue.class).orElseThrow().put("kept", "yes");
        }

        environment.processes().kill(leader);

        Node next = Await.until(
                "a new leader",
                START_TIMEOUT,
                () -> Leadership.of(system).leader(environment, PROBE_TIMEOUT).filter(node -> !node.equals(leader)));
        assertThat(next).isNotEqualTo(leader);
        try (Session dead = stores.open(indexOf(leader))) {
            KeyValue store = dead.capability(KeyValue.class).orElseThrow();
            StoreException refused =
                    catchThrowableOfType(StoreException.class, () -> store.put("to a dead node", "no"));
            assertThat(refused.kind()).isEqualTo(Kind.NOT_SENT);
            assertThat(Readiness.isReady(system, ClientContext.of(environment, leader, PROBE_TIMEOUT)))
                    .isFalse();

            environment.processes().start(leader);

            Optional<Versioned> kept = retryUntilSuccess(
                    "the node serves again, on the same session", START_TIMEOUT, () -> store.get("kept"));
            assertThat(kept).map(Versioned::value).contains("yes");
        }
        cluster.awaitReady();
    }

    @Test
    void timesOutOnPausedNodeAndRecoversAfterResume() {
        Node paused = leader;
        try (Session session = stores.open(indexOf(paused));
                Session shortTimeoutSession = ClientContext.sessions(system, environment, "register", PROBE_TIMEOUT)
                        .open(indexOf(paused))) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            KeyValue shortTimeoutStore =
                    shortTimeoutSession.capability(KeyValue.class).orElseThrow();
            retryUntilSuccess("a write before", START_TIMEOUT, () -> shortTimeoutStore.put("k", "before"));

            environment.processes().pause(paused);

            try {
                StoreException late =
                        catchThrowableOfType(StoreException.class, () -> shortTimeoutStore.put("k", "late"));
                assertThat(late.kind()).isEqualTo(Kind.TIMEOUT);
                assertThat(late.kind().definite()).isFalse();
            } finally {
                environment.processes().resume(paused);
            }
            retryUntilSuccess("the resumed node serves", START_TIMEOUT, () -> store.put("k", "after"));
            // The timed-out write is indeterminate: it may even be applied after the later write.
            assertThat(store.get("k")).map(Versioned::value).get().isIn("after", "late");
        }
    }

    @Test
    void replacesIsolatedLeaderAndRecoversAfterHeal() {
        Node isolatedLeader = leader;
        try (Session isolated = ClientContext.sessions(system, environment, "register", PROBE_TIMEOUT)
                        .open(indexOf(isolatedLeader));
                Session majority = stores.open(indexOf(follower()))) {
            KeyValue old = isolated.capability(KeyValue.class).orElseThrow();
            retryUntilSuccess("a write before", START_TIMEOUT, () -> old.put("k", "before"));

            try (ActiveLinkImpairment partition =
                    environment.network().impair(new LinkImpairment.Drop(), linksOf(isolatedLeader))) {
                Await.until(
                        "a new leader",
                        START_TIMEOUT,
                        () -> Leadership.of(system)
                                .leader(environment, PROBE_TIMEOUT)
                                .filter(node -> !node.equals(isolatedLeader)));
                KeyValue store = majority.capability(KeyValue.class).orElseThrow();
                retryUntilSuccess("the majority serves", START_TIMEOUT, () -> store.put("k", "during"));
                assertThat(catchThrowableOfType(StoreException.class, () -> old.put("k", "lost")))
                        .isNotNull();
                assertThat(Readiness.isReady(system, ClientContext.of(environment, isolatedLeader, PROBE_TIMEOUT)))
                        .isFalse();
                assertThat(partition.affected()).isPositive();
            }

            Optional<Versioned> read = retryUntilSuccess("the node serves again", START_TIMEOUT, () -> old.get("k"));
            assertThat(read).map(Versioned::value).isPresent().get().isIn("during", "lost");
        }
        cluster.awaitReady();
    }

    @Test
    void passesEveryCheckOfTheContract() {
        ContractReport report = new Contract(
                        environment,
                        system,
                        Workloads.named("register"),
                        CheckerOptions.ofDefaults(),
                        PROBE_TIMEOUT,
                        START_TIMEOUT,
                        start -> Optional.empty())
                .check(result -> {});

        assertThat(report.with(ContractReport.Status.OK)).as(report.toString()).isEqualTo(report.results());
    }

    @Test
    void replicasAgreeOnTermLeaderAndDigest() {
        try (Session session = stores.open(0)) {
            KeyValue store = session.capability(KeyValue.class).orElseThrow();
            for (int i = 0; i < 30; i++) {
                store.put("k" + i % 7, "v" + i);
            }
            long revision =
                    session.capability(Replica.class).orElseThrow().status().revision();
            Set<Digest> digests = new HashSet<>();
            Set<Long> terms = new HashSet<>();
            int leaders = 0;
            for (int node = 0; node < 3; node++) {
                try (Session each = stores.open(node)) {
                    Replica replica = each.capability(Replica.class).orElseThrow();
                    digests.add(Await.until(
                            "the node reaches revision " + revision, START_TIMEOUT, () -> replica.digest(revision)));
                    NodeStatus status = replica.status();
                    terms.add(status.term());
                    leaders += status.isLeader() ? 1 : 0;
                    assertThat(status.node())
                            .isEqualTo(environment.nodes().get(node).name());
                    assertThat(status.leader()).contains(leader.name());
                    assertThat(status.appliedIndex()).isLessThanOrEqualTo(status.commitIndex());
                }
            }
            assertThat(digests).hasSize(1);
            assertThat(terms).hasSize(1);
            assertThat(leaders).isEqualTo(1);
        }
    }

    @Test
    void leadershipMovesOnRequest() {
        Node next = follower();
        Await.until("the new leader", START_TIMEOUT, () -> {
            try {
                ((Administration) system).admin(environment).transferLeadership(next);
            } catch (FaultException notYet) {
                // On a busy machine an election may be in progress.
            }
            return Leadership.of(system).leader(environment, PROBE_TIMEOUT).filter(next::equals);
        });
    }

    @Test
    void snapshotsAreTakenOnRequest() {
        Node node = environment.nodes().get(2);
        try (Session session = stores.open(2)) {
            session.capability(KeyValue.class).orElseThrow().put("k", "v");
        }
        assertThat(((Administration) system).admin(environment).perform(Action.SNAPSHOT, node))
                .contains("a snapshot");
    }

    /** Retries the action until it no longer throws {@link StoreException}. */
    protected static <T> T retryUntilSuccess(String description, Duration timeout, Supplier<T> action) {
        return Await.until(description, timeout, () -> {
            try {
                return Optional.of(action.get());
            } catch (StoreException notYet) {
                return Optional.empty();
            }
        });
    }
}
