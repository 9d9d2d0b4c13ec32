package io.schism.ratisdriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.ratisdriver.internal.ClientMethod.Role;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClientMethodTest {
    @Test
    void findsTheMethodsOfEachRole() {
        assertThat(ClientMethod.names(Role.WRITE))
                .containsExactly("async-send", "blocking-send", "message-stream-stream-async");
        assertThat(ClientMethod.names(Role.READ))
                .containsExactly("async-send-read-only", "async-send-read-only-unordered", "blocking-send-read-only");
        assertThat(ClientMethod.names(Role.OTHER))
                .contains("blocking-send-stale-read", "async-watch", "group-management-info")
                .allMatch(name -> name.matches("[a-z]+(-[a-z]+)*"));
    }

    @Test
    void drawsNoMethodThatCouldStopTheCluster() {
        assertThat(Stream.of(Role.values()).flatMap(role -> ClientMethod.names(role).stream()))
                .noneMatch(name -> name.matches(".*(pause|remove|add|transfer|configuration).*"));
    }
}
