package io.schism.local.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.file.ScratchFiles;
import io.schism.base.spi.file.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbandonedMountTest {
    private final Owner self = Owner.current();

    @TempDir
    Path run;

    @Test
    void unmountsOnlyTheDisksOfRunsThatHaveEnded() throws IOException {
        Path mount = run.resolve("disks/n1");

        ownedBy(self);
        assertThat(LocalProvider.isAbandoned(mount, true)).isFalse();

        ownedBy(new Owner(self.machine(), self.boot(), "other", self.pid(), 0));
        assertThat(LocalProvider.isAbandoned(mount, false)).isFalse();
        assertThat(LocalProvider.isAbandoned(mount, true)).isTrue();

        ownedBy(new Owner(self.machine(), self.boot(), self.namespace(), self.pid(), 0));
        assertThat(LocalProvider.isAbandoned(mount, false)).isTrue();
    }

    @Test
    void keepsTheDisksOfALiveSearch() throws IOException {
        Path workspace = ScratchFiles.directory(run, "explore");

        assertThat(LocalProvider.isAbandoned(workspace.resolve("disks/n1"), false))
                .isFalse();
    }

    @Test
    void keepsAMountOutsideAnyRunBecauseAContainerMayUseIt() {
        assertThat(LocalProvider.isAbandoned(run.resolve("disks/n1"), true)).isFalse();
    }

    private void ownedBy(Owner owner) throws IOException {
        Files.writeString(run.resolve(".owner"), owner.toString());
    }
}
