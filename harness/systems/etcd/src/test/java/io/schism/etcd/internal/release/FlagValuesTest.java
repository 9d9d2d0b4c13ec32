package io.schism.etcd.internal.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagValuesTest {
    private static final String HELP = """
            Member:
              --tidy-up 'false'
                Tidies.
              --batch-size 1000
                Counts.
              --sweep-interval
                Waits.
              --sweep-mode 'slow'
                One of: slow|fast. With 'slow', see 'batch-size'.
              --detail 'basic'
                Specify 'full' for more.
              --spool-dir 'true'
                A place.
              --relay-port '80'
                Another place.
              --label 'plain'
                Any text.
              --feature-gates ''
                AllAlpha=true|false (ALPHA - default=false)
                NewIndex=true|false (BETA - default=true)

            Logging:
              --log-level 'info'
                Only supports debug, info, warn, or fatal.
              --log-format 'json'
                Only supports json, console.

            Security:
              --strict 'false'
                Checks.

            Unsafe feature:
              --skip-syncs 'false'
                Loses data.
              --force-start 'false'
                Forgets the peers.
            """;

    @Test
    void derivesValuesFromDefaultsAndLeavesOutPlacesAndUnsafeModes() {
        assertThat(FlagValues.in(HELP))
                .isEqualTo(Map.of(
                        "tidy-up", List.of("true"),
                        "batch-size", List.of("1", "2", "5", "10"),
                        "sweep-interval", List.of("10ms", "1s", "5s"),
                        "sweep-mode", List.of("fast"),
                        "detail", List.of("full"),
                        "force-start", List.of("true"),
                        "log-level", List.of("debug"),
                        "NewIndex", List.of("false")));
    }
}
