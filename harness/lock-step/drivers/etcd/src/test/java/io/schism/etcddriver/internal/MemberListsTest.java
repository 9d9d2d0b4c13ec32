package io.schism.etcddriver.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.raft.RaftEvent.Configured;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberListsTest {
    private static final Node N1 = new Node("n1");

    @Test
    void aJoiningMemberAlsoListsTheMembersWithoutANode() throws IOException {
        String list = """
                [{"peerURLs":["unix://spare-n7:1"]},{"peerURLs":["unix://peer-n1:1"]},{"peerURLs":["unix://spare-n8:1"]}]""";

        assertThat(MemberLists.initialCluster(list))
                .isEqualTo("n1=unix://peer-n1:1,spare0=unix://spare-n7:1,spare2=unix://spare-n8:1");
    }

    @Test
    void convertsAMemberListWithoutVotersButNoMissingResponse() throws IOException {
        assertThat(MemberLists.configured(0, N1, 5, "[]"))
                .contains(new Configured(0, "n1", 5, 0, List.of(), List.of()));
        assertThat(MemberLists.configured(0, N1, 5, "")).isEmpty();
    }
}
