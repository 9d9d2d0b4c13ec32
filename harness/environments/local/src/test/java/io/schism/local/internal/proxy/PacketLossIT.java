package io.schism.local.internal.proxy;

import static io.schism.local.internal.proxy.ProxyFixture.FROM_B;
import static io.schism.local.internal.proxy.ProxyFixture.TO_B;
import static io.schism.local.internal.proxy.ProxyFixture.read;
import static io.schism.local.internal.proxy.ProxyFixture.silent;
import static io.schism.local.internal.proxy.ProxyFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.api.Await;
import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import java.io.IOException;
import java.net.SocketException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class PacketLossIT {
    private static final LinkImpairment ALL = new LinkImpairment.Loss(1);

    private ProxyFixture wire;

    @BeforeEach
    void open() throws IOException {
        wire = new ProxyFixture();
        assumeTrue(
                wire.proxy.unsupportedReason(ALL).isEmpty(), "needs root and nft (Debian: apt-get install nftables)");
    }

    @AfterEach
    void close() throws IOException {
        assertThat(wire.proxy.defect()).isEmpty();
        wire.close();
    }

    @Test
    void dropsOneDirectionOfAnOpenConnectionAndRetransmitsAfterHeal() throws IOException {
        ProxyFixture.Pair pair = wire.pair();

        try (ActiveLinkImpairment loss = wire.proxy.impair(ALL, List.of(FROM_B))) {
            write(pair.client(), "request");
            assertThat(read(pair.server(), 7)).isEqualTo("request");
            write(pair.server(), "response");
            Await.until("a packet is dropped", () -> loss.affected() > 0);
            assertThat(silent(pair.client())).isTrue();
            assertThat(loss.unit()).isEqualTo("packets");
        }

        assertThat(read(pair.client(), 8)).isEqualTo("response");
    }

    @Test
    void dropsTheHandshakeOfANewConnection() throws IOException {
        try (ActiveLinkImpairment loss = wire.proxy.impair(ALL, List.of(TO_B))) {
            write(wire.connect(), "late");
            Await.until("the SYN is dropped", () -> loss.affected() > 0);
            assertThat(wire.noConnectionArrives()).isTrue();
        }

        assertThat(read(wire.accept(), 4)).isEqualTo("late");
    }

    @Test
    void neverLosesTheRefusalOfAConnection() throws IOException {
        wire.serverB.close();

        try (ActiveLinkImpairment loss = wire.proxy.impair(ALL, List.of(FROM_B))) {
            assertThatThrownBy(() -> read(wire.connect(), 1)).isInstanceOf(SocketException.class);
        }
    }

    @Test
    void sparesOtherLinksToTheSamePortAndOtherClusters() throws IOException {
        try (ProxyFixture other = new ProxyFixture();
                ActiveLinkImpairment loss = wire.proxy.impair(ALL, List.of(new Link(ProxyFixture.A, ProxyFixture.B)));
                ActiveLinkImpairment sameMark = other.proxy.impair(new LinkImpairment.Loss(1e-9), List.of(TO_B))) {
            for (ProxyFixture.Pair pair : List.of(wire.pair(), other.pair())) {
                write(pair.client(), "x");
                assertThat(read(pair.server(), 1)).isEqualTo("x");
            }

            assertThat(loss.affected()).isZero();
        }
    }

    @Test
    void healsOverlappingLossesIndependently() throws IOException {
        ProxyFixture.Pair pair = wire.pair();
        ActiveLinkImpairment first = wire.proxy.impair(ALL, List.of(TO_B));

        try (ActiveLinkImpairment second = wire.proxy.impair(ALL, List.of(TO_B))) {
            first.close();
            first.close();
            write(pair.client(), "x");
            Await.until("the second loss drops a packet", () -> second.affected() > 0);
            assertThat(silent(pair.server())).isTrue();
        }

        assertThat(read(pair.server(), 1)).isEqualTo("x");
    }

    @Test
    void rejectsASeventhOverlappingLoss() {
        for (int i = 0; i < 6; i++) {
            wire.proxy.impair(ALL, List.of(TO_B));
        }

        assertThatThrownBy(() -> wire.proxy.impair(ALL, List.of(TO_B)))
                .isInstanceOf(FaultException.class)
                .hasMessageContaining("at most 6 packet losses");
    }
}
