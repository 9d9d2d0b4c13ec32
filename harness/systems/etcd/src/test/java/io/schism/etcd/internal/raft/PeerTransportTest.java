package io.schism.etcd.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerTransportTest {
    private static final Node N1 = new Node("n1");
    private static final Node N2 = new Node("n2");

    private final PeerTransport transport = new PeerTransport();

    @Test
    void reportsOnlyTheMemberThatOmitsAHeader() {
        HttpHeaders headers =
                new DefaultHttpHeaders().add("X-Etcd-Cluster-ID", "c1").add("X-Min-Cluster-Version", "3.0.0");
        transport.checkRequest(N1, headers);
        transport.checkRequest(N2, headers.add("X-Server-Version", "3.7.5"));

        assertThat(transport.brokenInvariants(N1, Set.of(N1))).containsOnlyKeys("peer-protocol");
        assertThat(transport.brokenInvariants(N2, Set.of(N2))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"200, true", "400, true", "204, false", "403, false", "500, false"})
    void reportsAStatusThatNoValidMessageCanGet(int status, boolean broken) {
        transport.checkResponse(N1, "HTTP/1.1 " + status + " Reason");

        assertThat(transport.brokenInvariants(N1, Set.of(N1)).containsKey("peer-protocol"))
                .isEqualTo(broken);
    }

    @Test
    void countsOnlyAFormerMemberAsRemoved() {
        assertThat(transport.removedSinceListing(N1, Set.of(N1))).isEmpty();
        assertThat(transport.removedSinceListing(N1, Set.of(N1, N2))).isEmpty();
        assertThat(transport.removedSinceListing(N1, Set.of())).isEmpty();
        assertThat(transport.removedSinceListing(N1, Set.of(N1))).containsExactly(N2);
    }

    @Test
    void reportsAMemberThatNeverDialsItsPeer() throws IOException {
        transport.redial(N1, Set.of(N1, N2));

        assertThat(transport.brokenInvariants(N1, Set.of(N1, N2)))
                .containsEntry("peer-streams", "a stream to or from n2 is down");
    }
}
