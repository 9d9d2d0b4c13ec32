package io.schism.distribution.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.cli.CommandRun;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code --endpoints} refuses before it connects. */
class EndpointsOptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --system etcd --endpoints a:1 --faults kill         | --faults cannot be used with --endpoints
            --system etcd --endpoints a:1 --faults targeted     | --faults cannot be used with --endpoints
            --system etcd --endpoints a:1 --plan builtin:slow-leader | --plan cannot be used with --endpoints
            --system etcd --endpoints a:1 --rate 0              | --rate 0 cannot be used with --endpoints
            --system etcd --endpoints a:1 --preload 1MB         | --preload cannot be used with --endpoints
            --system etcd --endpoints a:1 --ops-per-key 1001    | --ops-per-key above 1000 cannot be used
            --system etcd --endpoints a:1 --nodes 3             | --nodes cannot be used with --endpoints
            --system etcd --endpoints a:1 --workload kubernetes | needs a cluster of its own
            --system etcd --endpoints a:1 --workload lease      | needs a cluster of its own
            --system etcd --endpoints a:1 --set tls=mutual      | --set tls cannot be used with --endpoints
            --system etcd --endpoints a:1 --env local           | starts its own cluster
            --system etcd --endpoints a:1,http://a:1            | contains a duplicate
            --system etcd --endpoints https://a:1,http://b:1    | mixes http and https
            --system etcd --endpoints a                         | takes HOST:PORT
            --system etcd --endpoints https://a:1/?token=secret | takes HOST:PORT
            --system etcd --endpoints https://root:secret@a:1   | must not contain credentials
            --system etcd --env external                        | requires --endpoints
            --system etcd --set prefix=/a/                      | applies only to your own cluster
            --system ratis --endpoints a:1                      | use --system etcd
            """)
    void refusesInOneLine(String arguments, String message) {
        CommandRun run = CommandRun.of(("test " + arguments).split(" "));

        assertThat(run.exit()).isEqualTo(64);
        assertThat(run.err()).contains(message).doesNotContain("secret").hasLineCount(1);
    }
}
