package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class SocketTableTest {
    @Test
    void ignoresLoopbackListenersAndIncomingOrUnansweredConnections() {
        SocketTable table = SocketTable.parse("""
                  sl  local_address rem_address   st tx_queue rx_queue
                   0: 0B00007F:9C40 00000000:0000 0A 00000000:00000000
                   1: 020200C0:C350 030200C0:094C 01 00000000:00000000
                   2: 020200C0:C351 040200C0:094C 02 00000000:00000000
                  sl  local_address remote_address st tx_queue rx_queue
                   0: 00000000000000000000000000000000:094B 00000000000000000000000000000000:0000 0A 0:0
                   1: 0000000000000000FFFF0000020200C0:094B 0000000000000000FFFF0000050200C0:C352 01 0:0
                   2: 0000000000000000FFFF0000020200C0:C353 0000000000000000FFFF0000060200C0:0050 06 0:0
                """);

        assertThat(table.listening()).containsExactly(2379);
        assertThat(table.outgoing())
                .containsExactlyInAnyOrder(
                        new InetSocketAddress("192.0.2.3", 2380), new InetSocketAddress("192.0.2.6", 80));
    }
}
