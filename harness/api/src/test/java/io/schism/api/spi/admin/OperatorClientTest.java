package io.schism.api.spi.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.schism.api.environment.Environment;
import io.schism.api.spi.admin.AdminAttempts.AdminAttempted;
import io.schism.api.spi.event.EventStream;
import io.schism.checkers.Guarantee;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.IndeterminateException;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OperatorClientTest {
    @ParameterizedTest
    @EnumSource
    void reportsFailureAsIndeterminateUnlessErrorIsDefinite(Kind kind) {
        Throwable failure =
                catchThrowable(() -> operator(Optional::empty).call(new Node("n1"), "compact", connection -> {
                    throw new StoreException(kind, "no", null);
                }));

        assertThat(failure).hasMessage("n1 failed to compact: no");
        if (kind.definite()) {
            assertThat(failure).isExactlyInstanceOf(FaultException.class);
        } else {
            assertThat(failure)
                    .isInstanceOfSatisfying(
                            IndeterminateException.class,
                            e -> assertThat(e.timedOut()).isEqualTo(kind == Kind.TIMEOUT));
        }
    }

    @Test
    void retriesBeyondTheTimeoutOnlyWhileThereIsAQuorum() {
        AtomicInteger attempts = new AtomicInteger();
        var operator = operator(() -> Optional.of(new Node("n1")).filter(leader -> attempts.get() < 3));

        Throwable failure = catchThrowable(() ->
                operator.callWithQuorum("add n4", Node.CLIENTS, Duration.ZERO, Duration.ofMinutes(1), connection -> {
                    attempts.incrementAndGet();
                    throw new StoreException(Kind.TIMEOUT, "n4 is catching up", null);
                }));

        assertThat(attempts).hasValue(3);
        assertThat(failure).hasMessage("the cluster failed to add n4 within 0 s: no quorum");
    }

    @Test
    void countsTheFailedAttemptsOfARequestThatSucceeds() {
        AdminAttempts check = new AdminAttempts();
        var operator = operator(() -> Optional.of(new Node("n1")));
        operator.countAttempts((EventStream) Proxy.newProxyInstance(
                EventStream.class.getClassLoader(), new Class<?>[] {EventStream.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("publish")) {
                        check.accept((AdminAttempted) arguments[0]);
                    }
                    return 0L;
                }));
        AtomicInteger attempts = new AtomicInteger();

        var unused = operator.callWithQuorum("add n4", Duration.ofMinutes(1), connection -> {
            if (attempts.incrementAndGet() < 3) {
                throw new StoreException(Kind.UNAVAILABLE, "no leader", null);
            }
            return true;
        });

        assertThat(check.finish().guarantees())
                .map(Guarantee::describe)
                .containsExactly("admin-requests-succeed: 1 checked, 2 excused by retried-admin-request");
    }

    private static OperatorClient<OperatorClient.Connection> operator(Supplier<Optional<Node>> leader) {
        Environment unused = (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(), new Class<?>[] {Environment.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        return new OperatorClient<>(unused, (node, timeout) -> () -> {}, new OperatorClient.QuorumFinder<>() {
            @Override
            public Optional<Node> find(OperatorClient<OperatorClient.Connection> operator, Node avoided) {
                return leader.get();
            }

            @Override
            public String noQuorumMessage() {
                return "no quorum";
            }
        });
    }
}
