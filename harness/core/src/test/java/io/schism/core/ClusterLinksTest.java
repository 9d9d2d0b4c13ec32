package io.schism.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.core.spi.plugin.ClusterLinks;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment.Drop;
import io.schism.nemesis.control.Node;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterLinksTest {
    private static final Link FIRST = new Link(new Node("n1"), new Node("n2"));
    private static final Link SECOND = new Link(new Node("n1"), new Node("n3"));

    @Test
    void retriesOnlyTheLinkThatFailedToHeal() {
        FlakyNetwork cluster = new FlakyNetwork(1);
        var partition = new ClusterLinks(cluster).impair(new Drop(), List.of(FIRST, SECOND));

        assertThatThrownBy(partition::close).isInstanceOf(FaultException.class);
        assertThat(cluster.cut).containsExactly("n1>n2");
        partition.close();
        partition.close();

        assertThat(cluster.cut).isEmpty();
        assertThat(cluster.healCalls).hasValue(3);
    }

    @Test
    void keepsFailingWhileALinkStaysCut() {
        var partition = new ClusterLinks(new FlakyNetwork(Integer.MAX_VALUE)).impair(new Drop(), List.of(FIRST));

        assertThatThrownBy(partition::close).hasMessageContaining("busy");
        assertThatThrownBy(partition::close).hasMessageContaining("busy");
    }

    @Test
    void keepsOverlappingPartitionWhenHealIsRetried() {
        FlakyNetwork cluster = new FlakyNetwork(1);
        ClusterLinks links = new ClusterLinks(cluster);
        var both = links.impair(new Drop(), List.of(SECOND, FIRST));
        var overlapping = links.impair(new Drop(), List.of(SECOND));

        assertThatThrownBy(both::close).isInstanceOf(FaultException.class);
        both.close();
        assertThat(cluster.cut).containsExactly("n1>n3");

        overlapping.close();
        assertThat(cluster.cut).isEmpty();
    }
}
