package io.schism.core.spi.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent.Sent;
import io.schism.checkers.raft.RaftMessage;
import io.schism.nemesis.control.Node;
import org.junit.jupiter.api.Test;

class WireRolesTest {
    @Test
    void endsTheRoleOfALeaderThatResigns() {
        WireRoles roles = new WireRoles();
        Node node = new Node("a");
        RaftMessage heartbeat = RaftMessage.of(RaftMessage.MessageType.HEARTBEAT, "a", "b", 1);

        roles.sent("", node, new Sent(1, heartbeat, 1));
        assertThat(roles.leader()).contains(node);

        roles.sent("", node, new Sent(2, heartbeat.withRejected(true), 1));
        assertThat(roles.leader()).isEmpty();
    }
}
