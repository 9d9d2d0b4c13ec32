package io.schism.roles;

import static io.schism.roles.RoleHistory.Kind.ENDED;
import static io.schism.roles.RoleHistory.Kind.LISTED;
import static io.schism.roles.RoleHistory.Kind.STARTED;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RegistryRoleTest {
    private static final String A = "198.18.100.100";
    private static final String OLD_B = "198.18.100.101";
    private static final String B = "198.18.100.102";

    private static String anomaly(String viewOfA, String... etcd) {
        return mismatch(viewOfA, etcd).map(RoleViolation::anomaly).orElse("none");
    }

    private static Optional<RoleViolation> mismatch(String viewOfA, String... etcd) {
        RoleHistory history = new Script()
                .report(1, "a", STARTED, A)
                .report(1, "b", STARTED, OLD_B)
                .report(2, "b", ENDED)
                .report(3, "b", STARTED, B)
                .report(4, "a", LISTED, viewOfA)
                .report(4, "b", LISTED, A + ", " + B)
                .until(10);
        return RegistryRole.mismatch(history, List.of("a", "b"), List.of(etcd), 0);
    }

    @Test
    void findsIdsInKeysAndInValues() {
        assertThat(anomaly(A + ", " + B, "/s/" + A + ":80=", "/s/2={\"host\":\"" + B + "\"}", "/other=1"))
                .isEqualTo("none");
    }

    @Test
    void staleViewInvolvesTheInstancesThatItMisjudges() {
        assertThat(mismatch(A + ", " + OLD_B + ", " + B, A, B).orElseThrow().instances())
                .containsExactly("a", "b");
        assertThat(mismatch(B, A, B).orElseThrow().instances()).containsExactly("a");
    }

    @Test
    void believesEtcdRatherThanTheViews() {
        assertThat(anomaly(A + ", " + B, A)).isEqualTo("not-registered");
        assertThat(anomaly(A + ", " + B, A, B, OLD_B)).isEqualTo("stale-registration");
    }

    @Test
    void reportsAViewThatLacksOrAddsAnInstance() {
        assertThat(anomaly(A, A, B)).isEqualTo("stale-view");
        assertThat(anomaly(A + ", " + OLD_B + ", " + B, A, B)).isEqualTo("stale-view");
    }
}
