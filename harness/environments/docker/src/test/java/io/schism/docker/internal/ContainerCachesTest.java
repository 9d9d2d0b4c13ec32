package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.NameCache;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerCachesTest {
    private final List<NameCache> kept = new ArrayList<>();

    @Test
    void anUnreadableProcessGetsNoAllowanceAndIsReadAgain() {
        assertThat(ContainerCaches.read(_ -> unreadable(), kept::add)).isEqualTo(NameCache.NONE);
        assertThat(kept).isEmpty();
    }

    @Test
    void aJvmWithUnreadableSettingsGetsTheDefaultAndIsReadAgain() {
        assertThat(ContainerCaches.read(command -> command.equals("jvm_pid") ? "7" : unreadable(), kept::add))
                .isEqualTo(JvmNameCache.DEFAULT);
        assertThat(kept).isEmpty();
    }

    @Test
    void aProcessWithoutAJvmIsReadOnce() {
        assertThat(ContainerCaches.read(_ -> "", kept::add)).isEqualTo(NameCache.NONE);
        assertThat(kept).containsExactly(NameCache.NONE);
    }

    private static String unreadable() {
        throw new FaultException("the process is gone");
    }
}
