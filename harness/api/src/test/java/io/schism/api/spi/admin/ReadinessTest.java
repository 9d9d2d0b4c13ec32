package io.schism.api.spi.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.Database;
import io.schism.api.system.Leadership;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessControl;
import io.schism.nemesis.control.ProcessControl.State;
import io.schism.workloads.client.StoreException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Timeout(30)
@Execution(ExecutionMode.CONCURRENT)
final class ReadinessTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");
    private static final Duration SHORT = Duration.ofSeconds(2);

    private final CountDownLatch never = new CountDownLatch(1);
    private final AtomicInteger queryCount = new AtomicInteger();
    private String log = "";

    @Test
    void timesOutWhenEnvironmentHangs() {
        assertThatThrownBy(() -> await(SHORT, node -> hang()))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageStartingWith("silent is not ready after 2 s: no response from n1, n2");

        assertThat(queryCount).as("queries in flight, one per node").hasValue(2);
        never.countDown();
    }

    @Test
    void reportsDeadNodeWhileAnotherQueryHangs() {
        assertThatThrownBy(() -> await(Duration.ofSeconds(25), node -> node.equals(N1) ? hang() : State.DEAD))
                .hasMessageStartingWith("n2 exited before silent was ready\nlast lines of its log:\nlog of n2");
        never.countDown();
    }

    @Test
    void doesNotReportDeadWhenStateQueryFails() {
        assertThatThrownBy(() -> await(SHORT, node -> {
                    throw new FaultException("no such container");
                }))
                .hasMessageStartingWith("silent is not ready after 2 s");
    }

    @Test
    void showsTheLastErrorOfTheProbeWithItsRootCause() {
        Database system = failing(new StoreException(
                StoreException.Kind.UNAVAILABLE, "io exception", new SSLException("bad certificate")));

        assertThatThrownBy(() -> Readiness.await(environment(node -> State.RUNNING), system, Duration.ZERO))
                .hasMessageStartingWith("failing is not ready after 0 s: no response from n1, n2 (last error for n1:"
                        + " io exception, caused by javax.net.ssl.SSLException: bad certificate)\n");
    }

    @Test
    void doesNotWaitOrBlameNodesAfterALinkageErrorInTheProbe() {
        Database system = failing(
                new StoreException(StoreException.Kind.UNAVAILABLE, "io exception", new NoClassDefFoundError("a/B")));

        assertThatThrownBy(() -> Readiness.await(environment(node -> State.RUNNING), system, Duration.ofHours(1)))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageStartingWith("the client of failing cannot run: ")
                .hasMessageEndingWith("needs a.B, which no jar on the class path has; add the dependency");
    }

    @Test
    void namesAHandledLinkageErrorOnlyAsAPossibleCause() {
        log = "ERROR metrics are disabled: java.lang.NoClassDefFoundError: lib/Metrics\n";

        assertThatThrownBy(() -> await(Duration.ZERO, node -> State.RUNNING))
                .hasMessageStartingWith("silent is not ready")
                .hasMessageContainingAll("a possible cause: on n1", "lib.Metrics");
    }

    @Test
    void doesNotWaitAfterAnUncaughtLinkageError() {
        log = "Exception in thread \"main\" java.lang.NoClassDefFoundError: lib/Raft\n";

        assertThatThrownBy(() -> await(Duration.ZERO, node -> State.RUNNING))
                .hasMessageStartingWith("silent cannot start: on n1");
    }

    private static Database failing(RuntimeException error) {
        return stub(Database.class, (proxy, method, arguments) -> {
            if (method.getName().equals("name")) {
                return "failing";
            }
            throw error;
        });
    }

    @Test
    void showsLogAndHintWhenNoLeaderIsRecognized() {
        Database system = (Database) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Database.class, Leadership.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "name" -> "leaderless";
                    case "ready" -> true;
                    case "leader" -> Optional.empty();
                    default -> throw new UnsupportedOperationException(method.getName());
                });

        assertThatThrownBy(() -> Readiness.await(environment(node -> State.RUNNING), system, Duration.ZERO))
                .hasMessageContainingAll("leaderless has no leader", "roles()", "log of n1");
    }

    private Environment environment(Function<Node, State> states) {
        ProcessControl processes = stub(ProcessControl.class, (proxy, method, arguments) -> {
            queryCount.incrementAndGet();
            return states.apply((Node) arguments[0]);
        });
        return stub(Environment.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "nodes" -> List.of(N1, N2);
            case "processes" -> processes;
            case "clientAddress" -> InetSocketAddress.createUnresolved("node", 1);
            case "logTail" -> log + "log of " + arguments[0];
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    private void await(Duration timeout, Function<Node, State> states) {
        Database system = stub(Database.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "name" -> "silent";
            case "ready" -> false;
            default -> throw new UnsupportedOperationException(method.getName());
        });
        Readiness.await(environment(states), system, timeout);
    }

    private State hang() {
        try {
            never.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return State.DEAD;
    }

    private static <T> T stub(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
