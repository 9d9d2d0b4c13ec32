package io.schism.kraft.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.NotAppliedException;
import io.schism.checkers.history.ErrorKind;
import io.schism.kraft.internal.binding.ControllerMessages;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SubscriptionSetsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ControllerApi api = new ControllerMessages();
    private final SubscriptionSets sets = new SubscriptionSets(api);
    private final FakeController controller = new FakeController();
    private final ClusterClient client = sets.client(controller.address(), TIMEOUT);

    SubscriptionSetsTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        client.close();
        controller.close();
    }

    @Test
    void readsTheElementsThatTheControllerHas() throws Exception {
        add("a", 2);
        add("a", 10);
        add("b", 3);
        assertThat(client.invoke("read", List.of("a"))).isEqualTo(List.of(2L, 10L));

        controller.subscriptions.remove("a-2");

        assertThat(client.invoke("read", List.of("a"))).isEqualTo(List.of(10L));
    }

    @Test
    void sendsNoChangeToAStandby() {
        controller.leads = false;

        assertThatThrownBy(() -> add("a", 1))
                .isInstanceOfSatisfying(
                        NotAppliedException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.NOT_LEADER));
        assertThat(controller.subscriptions).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_CONTROLLER", "REQUEST_TIMED_OUT", "UNKNOWN_SERVER_ERROR"})
    void changeThatMayCommitIsIndeterminateAndLaterRead(Errors error) throws Exception {
        controller.changeError = error;

        assertIndeterminate(client);

        assertThat(client.invoke("read", List.of("a"))).isEqualTo(List.of(1L));
    }

    @Test
    void asksWhoLeadsAgainAfterAnError() throws Exception {
        add("a", 0);
        controller.leads = false;
        controller.changeError = Errors.NOT_CONTROLLER;
        assertIndeterminate(client);

        assertThatThrownBy(() -> add("a", 2)).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void rejectedChangeIsNotApplied() {
        controller.changeError = Errors.CLUSTER_AUTHORIZATION_FAILED;

        assertThatThrownBy(() -> add("a", 1))
                .isInstanceOf(NotAppliedException.class)
                .hasMessageContaining("CLUSTER_AUTHORIZATION_FAILED");
    }

    @Test
    void changeWithoutAResponseIsIndeterminate() throws Exception {
        controller.hangsUpAfterChange = true;

        assertIndeterminate(client);

        assertThat(client.invoke("read", List.of("a"))).isEqualTo(List.of(1L));
    }

    @Test
    void changeForAControllerThatIsDownIsNotApplied() throws IOException {
        controller.close();

        assertThatThrownBy(() -> add("a", 1)).isInstanceOf(NotAppliedException.class);
    }

    @Test
    void controllerIsReadyWithItsMetadataAndALeader() {
        assertThat(ControllerConnection.isReady(controller.address(), api, TIMEOUT))
                .isTrue();

        controller.leader = -1;
        assertThat(ControllerConnection.isReady(controller.address(), api, TIMEOUT))
                .isFalse();

        controller.leader = 0;
        controller.loaded = false;
        assertThat(ControllerConnection.isReady(controller.address(), api, TIMEOUT))
                .isFalse();
    }

    private void add(String set, long element) throws Exception {
        var unused = client.invoke("add", List.of(set, element));
    }

    private static void assertIndeterminate(ClusterClient client) {
        assertThatThrownBy(() -> client.invoke("add", List.of("a", 1L)))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.definite()).isFalse());
    }
}
