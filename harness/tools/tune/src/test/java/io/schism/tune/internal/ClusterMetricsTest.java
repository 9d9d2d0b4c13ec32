package io.schism.tune.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.system.timeouts.TimeoutModel.MetricNames;
import io.schism.tune.internal.observation.ClusterMetrics;
import io.schism.tune.internal.observation.ClusterMetrics.Member;
import io.schism.tune.internal.observation.Histogram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterMetricsTest {
    private static final MetricNames NAMES = new MetricNames(
            "sync", "commit", "rtt", "leaders", "late", "server", "known", "active", "led", List.of("server_id", "To"));
    private static final long START = 1_770_000_000;

    @TempDir
    Path directory;

    @Test
    void onePageCoversTheTimeSinceTheStart() throws IOException {
        Files.writeString(directory.resolve("n1.prom"), page("a", START, 3600, 1000, 4, 3));

        Member member = read().members().get(0);

        assertThat(member.name()).isEqualTo("n1");
        assertThat(member.span()).isEqualTo(Duration.ofHours(1));
        assertThat(member.logSyncs().count()).isEqualTo(1004);
        assertThat(member.logSyncs().last())
                .contains(new Histogram.Bucket(Duration.ofMillis(1024), Duration.ofMillis(2048), 4, false));
        assertThat(member.leaderChanges()).as("the first leader is no change").hasValue(2L);
    }

    @Test
    void twoPagesOfAMemberCoverTheTimeBetweenThem() throws IOException {
        Files.writeString(directory.resolve("n1-start.prom"), page("a", START, 600, 100, 1, 1));
        Files.writeString(directory.resolve("n1-end.prom"), page("a", START, 2400, 900, 6, 4));
        Files.writeString(directory.resolve("n2.prom"), page("b", START, 60, 10, 0, 9));

        ClusterMetrics metrics = read();

        assertThat(metrics.members()).extracting(Member::name).containsExactly("n1", "n2");
        assertThat(metrics.members().get(0).span()).isEqualTo(Duration.ofMinutes(30));
        assertThat(metrics.members().get(0).logSyncs().countAbove(Duration.ofSeconds(1)))
                .isEqualTo(5);
        assertThat(metrics.members().get(0).leaderChanges()).hasValue(3L);
    }

    @Test
    void addsUpPagesAcrossARestartEvenIfNoCounterDecreases() throws IOException {
        Files.writeString(directory.resolve("before.prom"), page("a", START, 600, 900, 1, 90));
        Files.writeString(directory.resolve("after.prom"), page("a", START + 700, 600, 2000, 3, 5));

        Member member = read().witness();

        assertThat(member.restarts()).isOne();
        assertThat(member.span()).isEqualTo(Duration.ofMinutes(20));
        assertThat(member.logSyncs().count()).isEqualTo(2904);
        assertThat(member.leaderChanges()).hasValue(93L);
    }

    @Test
    void readsTheRoundTripWithoutZerosHandshakesAndDeadPeers() throws IOException {
        Files.writeString(directory.resolve("n1.prom"), page("a", START, 600, 900, 0, 1) + """
                rtt_bucket{To="far",le="0.0001"} 500
                rtt_bucket{To="far",le="0.0512"} 500
                rtt_bucket{To="far",le="0.1024"} 600
                rtt_bucket{To="far",le="0.4096"} 702
                rtt_bucket{To="dead",le="0.8192"} 0
                rtt_bucket{To="dead",le="1.6384"} 9000
                active{To="dead"} 0
                """);

        assertThat(read().roundTrip().orElseThrow()).isBetween(Duration.ofMillis(60), Duration.ofMillis(80));
    }

    @Test
    void rejectsConcatenatedPages() throws IOException {
        Files.writeString(directory.resolve("all.prom"), page("a", START, 60, 9, 0, 1) + page("b", START, 60, 7, 5, 1));

        assertThatThrownBy(this::read).hasMessageContaining("save each page in its own file");
    }

    @Test
    void aRangeQueryAddsUpIncreasesAcrossRestarts() throws IOException {
        Files.writeString(directory.resolve("range.json"), """
                {"status":"success","data":{"resultType":"matrix","result":[
                {"metric":{"__name__":"sync_bucket","instance":"a:2381","le":"1.024"},"values":[[0,"100"],[60,"150"],[120,"20"]]},
                {"metric":{"__name__":"sync_bucket","instance":"a:2381","le":"+Inf"},"values":[[0,"101"],[60,"153"],[120,"21"]]},
                {"metric":{"__name__":"leaders","instance":"a:2381"},"values":[[0,"5"],[60,"7"],[120,"NaN"]]}]}}
                """);

        Member member = read().members().get(0);

        assertThat(member.name()).isEqualTo("a:2381");
        assertThat(member.span()).isEqualTo(Duration.ofMinutes(2));
        assertThat(member.logSyncs().count()).isEqualTo(73);
        assertThat(member.logSyncs().countAbove(Duration.ofSeconds(1))).isEqualTo(3);
        assertThat(member.leaderChanges()).hasValue(2L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "' ' | is empty",
                "<html>404 page not found</html> | :1 is not a Prometheus sample",
                "node_load1 0.5 | lacks sync_bucket",
                "{\"data\": | is not valid JSON",
                "{\"data\":{\"resultType\":\"vector\",\"result\":[]}} | is not the result of a range query",
                "{\"data\":{\"resultType\":\"matrix\",\"result\":[]}} | has no series",
                "{\"data\":{\"resultType\":\"matrix\",\"result\":[{\"metric\":{\"le\":\"1\"}}]}} | without rate()"
            })
    void explainsUnusableMetrics(String text, String reason) throws IOException {
        Files.writeString(directory.resolve("metrics"), text);

        assertThatThrownBy(this::read).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    private ClusterMetrics read() throws IOException {
        return ClusterMetrics.read(List.of(directory), NAMES);
    }

    private static String page(String id, long start, long uptime, int fast, int slow, int leaders) {
        return """
                # HELP sync The latency of fsyncs.
                sync_bucket{le="0.008"} %3$d
                sync_bucket{le="1.024"} %3$d
                sync_bucket{le="2.048"} %4$d
                sync_bucket{le="+Inf"} %4$d
                rtt_bucket{To="x",le="0.0128"} 10
                rtt_bucket{To="y, \\"quoted\\"",le="0.0128"} 10
                leaders %5$d
                server{server_id="%6$s"} 1
                process_start_time_seconds %1$d
                go_memstats_last_gc_time_seconds %2$d
                """.formatted(start, start + uptime, fast, fast + slow, leaders, id);
    }
}
