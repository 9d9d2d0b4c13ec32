package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.schism.api.environment.EnvironmentException;
import io.schism.api.system.DataFiles;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataFinderTest {
    @Test
    void neitherAnEngineErrorNorAMissingFileIsALink() {
        assertThat(DataFinder.isLinked("/var/db", _ -> {
                    throw new NotFoundException("no such file");
                }))
                .isFalse();
        assertThatThrownBy(() -> DataFinder.isLinked("/var/db", _ -> {
                    throw new DockerException("busy", 500);
                }))
                .isInstanceOf(EnvironmentException.class)
                .hasMessageContainingAll("/var/db", "busy");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /a.etcd /a.etcd/member /a.etcd/member/wal /a.etcd/member/wal/0.wal /tmp/pid | /a.etcd
            /data/dump.rdb /var/log/a /var/log/b                                       | /data
            /tmp/db /tmp/db/base /tmp/db/base/1 /tmp/hsperfdata_a /tmp/hsperfdata_a/1  | /tmp/db
            /pid /run/a/socket /opt/a/logs /opt/a/logs/1                               |
            """)
    void findsTheDirectoryWithTheMostNewFiles(String added, String expected) {
        assertThat(DataFinder.amongAdded(List.of(added.split(" ")))).isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /volume/data/member/wal/0.wal                       | /volume             | /volume/data
            /data/member/wal/0.wal                              | /data/member        | /data
            /volume/other/0.log                                 | /volume             | /volume
            /shared/a/member/wal/0.wal /shared/b/member/wal/0.wal | /shared           |
            """)
    void prefersTheDirectoryThatHasTheSystemsLog(String added, String likeliest, String expected) {
        DataFinder found = new DataFinder(List.of(added.split(" ")), Optional.of(likeliest));

        assertThat(found.directory(new DataFiles(List.of("glob:member/wal/*.wal"), List.of())))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /sbin /sbin/docker-init /work /work/links                |
            /usr/sbin/docker-init /work /work/links /db /db/0.log    | /db
            """)
    void ignoresWhatTheEngineHasCreated(String added, String expected) {
        List<String> own = DataFinder.withoutMountPoints(List.of(added.split(" ")), List.of("/work/links"));

        assertThat(DataFinder.amongAdded(own)).isEqualTo(Optional.ofNullable(expected));
    }
}
