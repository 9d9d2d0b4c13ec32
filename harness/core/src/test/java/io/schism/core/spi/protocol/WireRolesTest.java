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

    @Test
    void letsAResignedLeaderLeadOnlyALaterTerm() {
        WireRoles roles = new WireRoles();
        Node node = new Node("a");
        RaftMessage resignation =
                RaftMessage.of(RaftMessage.MessageType.HEARTBEAT, "a", "b", 1).withRejected(true);
        roles.sent("", node, new Sent(1, resignation, 1));

        roles.sent("", node, new Sent(2, RaftMessage.of(RaftMessage.MessageType.APPEND, "a", "c", 1), 1));
        assertThat(roles.leader()).isEmpty();

        roles.sent("", node, new Sent(3, RaftMessage.of(RaftMessage.MessageType.APPEND, "a", "c", 2), 1));
        assertThat(roles.leader()).contains(node);
    }
}
