package io.schism.maelstrom.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.environment.Environment;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.ClientContext;
import io.schism.api.system.SystemOptions;
import io.schism.nemesis.control.Node;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CustomSystemIT {
    private static final Node NODE = new Node("n1");
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String SET_UP_TIMES_OUT = """
            read -r line; echo '{"in_reply_to":1,"type":"init_ok","supports":["setup"]}'
            read -r line; echo '{"in_reply_to":2,"type":"error","code":0}'
            read -r line
            """;

    @Test
    void doesNotBlameTheClientForASetUpThatTimesOut() {
        Environment environment = (Environment) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) ->
                        method.getName().equals("nodes") ? List.of(NODE) : InetSocketAddress.createUnresolved("a", 1));
        CustomSystem system = new CustomSystem(
                new ClientProgram(
                        List.of("sh", "-c", SET_UP_TIMES_OUT),
                        SystemOptions.local(Map.of(), Optional.empty()),
                        TIMEOUT),
                "a store");
        try {
            assertThat(system.ready(ClientContext.of(environment, NODE, TIMEOUT)))
                    .isTrue();
            assertThatThrownBy(() -> system.setUp(environment, NODE, TIMEOUT))
                    .isInstanceOf(EnvironmentException.class)
                    .hasMessageContaining("did not respond to its set-up");
        } finally {
            var unused = system.finish();
        }
    }
}
