package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.LockStep.Request;
import io.schism.etcd.internal.release.EtcdVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class EtcdRunbooksTest {
    private final EtcdRunbooks runbooks = new EtcdRunbooks(new EtcdVersion(3, 7, "3.7.5"));

    @Test
    void noTaskAcceptsATimeoutOrALostConnection() {
        assertThat(runbooks.tasks().values().stream()
                        .flatMap(List::stream)
                        .flatMap(task -> runbooks.checkOf(task.request()).stream()))
                .isNotEmpty()
                .allSatisfy(check -> {
                    assertThat(check.verify("{\"code\":14, \"message\":\"etcdserver: request timed out\"}")
                                    .error())
                            .isPresent();
                    assertThat(check.verify("connection closed").error()).isPresent();
                });
    }

    @Test
    void anInvalidRequestMustBeRejected() {
        EtcdRunbooks.Check check =
                runbooks.checkOf(new Request.Maintain("remove-stranger")).orElseThrow();

        assertThat(check.verify("{\"message\":\"etcdserver: member not found\"}")
                        .error())
                .isEmpty();
        assertThat(check.verify("{\"header\": {}}").error())
                .contains("expected member not found, but cluster/member/remove returned {\"header\":{}}");
    }

    @Test
    void noTaskReplacesAnOperationOfMaintain() {
        assertThat(EtcdDriver.maintenance())
                .allMatch(name -> runbooks.checkOf(new Request.Maintain(name)).isEmpty());
    }

    @Test
    void leavesOutWhatAVersionLacks() {
        assertThat(runbooks.tasks()).containsKey("downgrade");
        assertThat(new EtcdRunbooks(new EtcdVersion(3, 5, "3.5.37")).tasks()).doesNotContainKey("downgrade");
    }
}
