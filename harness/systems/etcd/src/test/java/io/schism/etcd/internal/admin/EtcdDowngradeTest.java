package io.schism.etcd.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class EtcdDowngradeTest {
    private final List<Boolean> effects = new ArrayList<>();

    @Test
    void failsAndCountsACancellationThatIsOnlyAcknowledged() {
        assertThatThrownBy(() -> EtcdDowngrade.cancelOnce(() -> {}, () -> true, effects::add))
                .hasMessageContaining("still in progress");
        assertThat(effects).containsExactly(false);
    }

    @Test
    void countsOnlyTheCancellationThatEndsADowngrade() {
        AtomicBoolean inProgress = new AtomicBoolean(true);

        EtcdDowngrade.cancelOnce(() -> inProgress.set(false), inProgress::get, effects::add);
        EtcdDowngrade.cancelOnce(() -> inProgress.set(false), inProgress::get, effects::add);

        assertThat(effects).containsExactly(true);
    }
}
