package io.schism.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.environment.LaunchSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UserMemberTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd --data-dir /d                  | /d
            /usr/local/bin/etcd --name=a        | a.etcd
            etcd                                | variable.etcd
            sh -c etcd --data-dir=$DATA         |
            /run.sh                             |
            etcd --config-file /etc/etcd.yaml   |
            """)
    void readsFlagsBeforeVariables(String command, String data) {
        LaunchSpec member = new LaunchSpec(List.of(command.split(" ")), Map.of("ETCD_NAME", "variable"));

        assertThat(UserMember.dataDirectory(member)).isEqualTo(Optional.ofNullable(data));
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
