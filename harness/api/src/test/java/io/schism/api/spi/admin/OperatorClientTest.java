package io.schism.api.spi.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.schism.api.environment.Environment;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.IndeterminateException;
import io.schism.nemesis.control.Node;
import io.schism.workloads.client.StoreException;
import io.schism.workloads.client.StoreException.Kind;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class OperatorClientTest {
    @ParameterizedTest
    @EnumSource
    void reportsFailureAsIndeterminateUnlessErrorIsDefinite(Kind kind) {
        Throwable failure = catchThrowable(() -> operator().call(new Node("n1"), "compact", connection -> {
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

    private static OperatorClient<OperatorClient.Connection> operator() {
        Environment unused = (Environment) Proxy.newProxyInstance(
                Environment.class.getClassLoader(), new Class<?>[] {Environment.class}, (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });
        return new OperatorClient<>(unused, (node, timeout) -> () -> {}, new OperatorClient.QuorumFinder<>() {
            @Override
            public Optional<Node> find(OperatorClient<OperatorClient.Connection> operator, Node avoided) {
                return Optional.empty();
            }

            @Override
            public String noQuorumMessage() {
                return "no quorum";
            }
        });
    }
}
