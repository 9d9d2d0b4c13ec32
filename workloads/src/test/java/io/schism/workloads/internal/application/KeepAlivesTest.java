package io.schism.workloads.internal.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.ErrorKind;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Process 1 keeps lease 7, with a TTL of 2 s, alive, and has heard of one renewal. */
class KeepAlivesTest {
    private final Script script = new Script();

    @BeforeEach
    void keepAlive() {
        script.ok(1, "grant", "{'seconds':2}", "{'lease':7}");
        subscribe(1).hear(1, "'type':'renewed'");
    }

    @ParameterizedTest
    @CsvSource({"6, NOT_FOUND, unannounced-expiry", "4, NOT_FOUND, valid", "6, TIMEOUT, valid"})
    void reportsLongSilenceAboutALeaseThatIsGone(int seconds, ErrorKind error, String expected) {
        script.fail(1, "inspect", "{'lease':7}", error).silence(1, seconds);

        assertThat(outcome()).containsExactly(expected);
    }

    @Test
    void countsAnnouncedExpiryWithoutReportingIt() {
        script.hear(1, "'type':'ended'")
                .fail(1, "inspect", "{'lease':7}", ErrorKind.NOT_FOUND)
                .silence(1, 12);

        assertThat(outcome()).containsExactly("valid");
        assertThat(script.check(new KeepAlives()).details()).containsEntry("expiredWhileKeptAlive", 1L);
    }

    @Test
    void ignoresTimeInWhichTheClientDidNotRun() {
        script.fail(1, "inspect", "{'lease':7}", ErrorKind.NOT_FOUND)
                .pass(60_000)
                .silence(1, 1);

        assertThat(outcome()).containsExactly("valid");
    }

    @Test
    void waitsLongerForTheFirstRenewal() {
        script.fault("pause", "begun").ok(1, "unsubscribe", "{'id':1}", "{'heard':[]}");
        subscribe(2);
        script.fail(1, "inspect", "{'lease':7}", ErrorKind.NOT_FOUND).silence(1, 12);
        assertThat(outcome()).containsExactly("valid");

        script.silence(1, 2);
        assertThat(outcome()).containsExactly("unannounced-expiry");
    }

    @ParameterizedTest
    @CsvSource({"false, stalled-keep-alive", "true, valid"})
    void reportsKeepAliveThatStallsWithoutAFault(boolean fault, String expected) {
        if (fault) {
            script.fault("pause", "begun").fault("pause", "healed");
        }
        script.silence(1, 5).hear(1, "'type':'error'").silence(1, 5);

        assertThat(outcome()).containsExactly(expected);
    }

    @Test
    void isUnknownWithoutRenewals() {
        assertThat(new Script().outcome(new KeepAlives())).containsExactly("unknown");
    }

    private Script subscribe(int id) {
        return script.subscribe(1, "{'id':" + id + ",'to':'lease','lease':7,'seconds':2}");
    }

    private List<String> outcome() {
        return script.outcome(new KeepAlives());
    }
}
