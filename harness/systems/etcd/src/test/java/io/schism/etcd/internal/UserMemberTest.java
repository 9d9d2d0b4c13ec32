package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserMemberTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd --data-dir /d --listen-peer-urls=http://0.0.0.0:12380 | /d           | 12380
            /usr/local/bin/etcd --name=a                               | a.etcd       | 2380
            etcd --listen-peer-urls https://0.0.0.0:2380               | default.etcd |
            sh -c etcd --data-dir=$DATA                                |              | 2380
            /run.sh                                                    |              | 2380
            etcd --config-file /etc/etcd.yaml                          |              |
            """)
    void readsFlagsBeforeVariables(String command, String data, Integer peerPort) {
        LaunchSpec member =
                new LaunchSpec(List.of(command.split(" ")), Map.of("ETCD_LISTEN_PEER_URLS", "http://0.0.0.0:2380"));

        assertThat(UserMember.dataDirectory(member)).isEqualTo(Optional.ofNullable(data));
        assertThat(UserMember.peerPort(member))
                .isEqualTo(peerPort == null ? OptionalInt.empty() : OptionalInt.of(peerPort));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"election-timeout\":\"1.25s\"}",
                "{\"election-timeout\":\"1250ms\"}",
                "I | embed: election = 1250ms"
            })
    void readsElectionTimeoutFromLog(String line) {
        assertThat(UserMember.electionTimeout(line)).contains(Duration.ofMillis(1250));
    }
}
