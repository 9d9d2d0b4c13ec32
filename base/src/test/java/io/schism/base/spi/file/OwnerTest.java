package io.schism.base.spi.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OwnerTest {
    private final Owner self = Owner.current();

    @Test
    void survivesBeingStoredAsALabel() {
        assertThat(self.toString()).matches("[a-z0-9.]{1,63}");
        assertThat(Owner.parse(self.toString())).contains(self);
        assertThat(Owner.parse("2027-01-05")).isEmpty();
    }

    @Test
    void runningProcessIsAliveEvenIfItsRunIsNamed() {
        Owner parent =
                Owner.of(ProcessHandle.current().parent().orElseThrow().pid()).orElseThrow();

        assertThat(parent.state()).isEqualTo(Owner.State.ALIVE);
        assertThat(parent.isGone(true)).isFalse();
        assertThat(self.isGone(true)).isFalse();
    }

    @Test
    void isDeadWhenAnotherProcessHasItsPid() {
        Owner earlier = new Owner(self.machine(), self.boot(), self.namespace(), self.pid(), self.started() - 1);

        assertThat(earlier.state()).isEqualTo(Owner.State.DEAD);
    }

    @Test
    void isDeadAfterAReboot() {
        assertThat(new Owner(self.machine(), "before", "other", self.pid(), self.started()).isGone(false))
                .isTrue();
    }

    @Test
    void ownerOnAnotherMachineOrInAnotherNamespaceIsGoneOnlyIfItsRunIsNamed() {
        Owner remote = new Owner("other", "other", self.namespace(), self.pid(), 1);
        Owner contained = new Owner(self.machine(), self.boot(), "other", self.pid(), 1);

        for (Owner owner : new Owner[] {remote, contained}) {
            assertThat(owner.state()).isEqualTo(Owner.State.UNKNOWN);
            assertThat(owner.isGone(false)).isFalse();
            assertThat(owner.isGone(true)).isTrue();
        }
    }
}
