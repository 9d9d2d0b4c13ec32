package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import io.schism.etcd.internal.NeedsEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls the API of a real etcd, with authentication. */
@Timeout(300)
class ApiCallsIT {
    @TempDir
    Path directory;

    @Test
    void logsInAgainAfterAJumpAndExcusesWhatCallsHaveDone() throws IOException {
        CommandRun replay = replay("""
        system etcd
        cluster voters=3
        write n1
        settle
        call n1 Auth/UserAdd {"name":"root","password":"p"}
        call n1 Auth/UserGrantRole {"user":"root","role":"root"}
        call n1 Auth/AuthEnable {}
        call n2 Lease/LeaseGrant {"TTL":60}
        call n3 Lock/Lock {"name":"l","lease":"id1"} -> n3 responds to Lock/Lock (status=OK header.member_id="n3" header.revision=3 key="l/id1")
        call n2 Watch/Watch {"create_request":{"key":"l/id1"}}
        jump 1000 -> n2 streams Watch/Watch (events[0].type="DELETE" events[0].kv.key="l/id1" events[0].kv.mod_revision=4)
        call n2 KV/DeleteRange {"key":"a","range_end":"z"} -> n2 rejects the token for KV/DeleteRange; n2 responds to KV/DeleteRange (status=OK header.member_id="n2" header.revision=5 deleted=1)
        call n1 Cluster/MemberRemove {"ID":"n3"}
        call n1 Maintenance/Alarm {"action":"ACTIVATE","memberID":"n1","alarm":"NOSPACE"}
        crash n1
        heal
        call n1 KV/Put {"key":"a"} -> n1 rejects the token for KV/Put; n1 responds to KV/Put (status=RESOURCE_EXHAUSTED)
        """);

        assertThat(replay.exit()).as(replay.out() + replay.err()).isZero();
        assertThat(replay.out()).contains("15 steps applied as in the schedule");
    }

    @Test
    void checksTheStoreAndALearnerWithAuthenticationOn() throws IOException {
        CommandRun replay = replay("""
        system etcd
        cluster voters=3 learners=1 workload=store
        set auth=on
        request n2 put {"key":"a","value":"v1"}
        settle
        crash n1
        crash n4
        heal
        """);

        assertThat(replay.exit()).as(replay.out() + replay.err()).isZero();
    }

    @Test
    void aLearnerJoinsBesideOneThatACallHasAdded() throws IOException {
        CommandRun replay = replay("""
        system etcd
        cluster voters=3
        set etcd.max-learners=2
        call n1 Cluster/MemberAdd {"peerURLs":["n7"],"isLearner":true}
        add-learner n1 n4
        quiesce
        settle
        call n4 KV/Range {"key":"a","serializable":true} -> n4 responds to KV/Range (status=OK header.member_id="n4" header.revision=1)
        """);

        assertThat(replay.exit()).as(replay.out() + replay.err()).isZero();
        assertThat(replay.out()).contains("5 steps applied as in the schedule");
    }

    private CommandRun replay(String steps) throws IOException {
        NeedsEtcd.version("3.7");
        Path schedule = Files.writeString(directory.resolve("calls.schedule"), steps);
        return CommandRun.of("replay", schedule.toString(), "--binary", "3.7", "--runs", directory.toString());
    }
}
