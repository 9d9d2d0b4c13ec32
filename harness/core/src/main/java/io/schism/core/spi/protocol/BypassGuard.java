package io.schism.core.spi.protocol;

import io.schism.api.spi.tap.Tappable.Bypass;
import io.schism.checkers.spi.raft.ProtocolReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Ends the check of Raft's rules once some messages may bypass the proxy, because an unseen vote or acknowledgement
 * looks like a broken rule. Earlier violations remain. Not thread-safe.
 */
final class BypassGuard {
    private final Supplier<List<Bypass>> bypasses;
    private final Duration interval;
    private long scannedAt = System.nanoTime();
    private ProtocolReport trusted = ProtocolReport.notChecked("no message was decoded");
    private boolean ended;

    /** Creates a guard that looks for bypasses at the given interval, and before it accepts a new violation. */
    BypassGuard(Supplier<List<Bypass>> bypasses, Duration interval) {
        this.bypasses = bypasses;
        this.interval = interval;
    }

    /** Returns whether a bypass has ended the check. */
    boolean ended() {
        return ended;
    }

    /** Returns the latest report, or else the last one before a bypass was found, which names the bypass as a gap. */
    ProtocolReport filter(ProtocolReport latest) {
        if (ended) {
            return trusted;
        }
        Optional<String> gap = Optional.empty();
        if (latest.findings().size() > trusted.findings().size()
                || System.nanoTime() - scannedAt >= interval.toNanos()) {
            gap = bypasses.get().stream()
                    .filter(Bypass::partial)
                    .map(Bypass::message)
                    .findFirst();
            scannedAt = System.nanoTime();
        }
        ended = gap.isPresent();
        trusted = gap.map(trusted.messages() == 0 ? ProtocolReport::notChecked : trusted::withGap)
                .orElse(latest);
        return trusted;
    }
}
