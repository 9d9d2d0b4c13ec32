package io.schism.core.spi.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.tap.Tappable.Bypass;
import io.schism.checkers.spi.raft.ProtocolReport;
import io.schism.checkers.spi.raft.ProtocolReport.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BypassGuardTest {
    private final List<Bypass> bypasses = new ArrayList<>();
    private final BypassGuard guard = new BypassGuard(() -> bypasses, Duration.ofDays(1));

    @Test
    void keepsViolationFromBeforeTheBypassButNoLaterOne() {
        assertThat(guard.filter(breaking("real"))).isEqualTo(breaking("real"));
        bypasses.add(new Bypass("n1 connects directly", true));

        ProtocolReport expected = breaking("real").withGap("n1 connects directly");
        assertThat(guard.filter(breaking("real", "unseen"))).isEqualTo(expected);
        assertThat(guard.filter(breaking("real", "unseen", "later"))).isEqualTo(expected);
    }

    @Test
    void keepsViolationIfTheBypassCarriesAnotherProtocol() {
        bypasses.add(new Bypass("n1 forwards requests directly", false));

        assertThat(guard.filter(breaking("real"))).isEqualTo(breaking("real"));
    }

    @Test
    void namesBypassEvenIfNoRuleIsBroken() {
        bypasses.add(new Bypass("n1 connects directly", true));

        assertThat(new BypassGuard(() -> bypasses, Duration.ZERO).filter(breaking()))
                .isEqualTo(ProtocolReport.notChecked("n1 connects directly"));
    }

    private static ProtocolReport breaking(String... rules) {
        List<Finding> findings = Stream.of(rules)
                .map(rule -> new Finding(rule, "", List.of(), Optional.empty(), 1, "", List.of(), List.of()))
                .toList();
        return new ProtocolReport(100, 0, 1, 0, Map.of(), 0, findings, List.of(), List.of(), Optional.empty());
    }
}
