package io.schism.api.spi.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.nemesis.plan.Parameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private static final Parameter<Read> READ = Parameter.choice("read", Read.LINEARIZABLE, "");
    private static final Parameter<Duration> HEARTBEAT =
            Parameter.duration("heartbeat", "100ms", Duration.ofMillis(5), Duration.ofSeconds(10), "");
    private static final Parameter<Long> THRESHOLD = Parameter.number("snapshot-threshold", 1000, 10, 5000, "");
    private static final Parameter<Boolean> PRE_VOTE = Parameter.onOff("pre-vote", true, "");
    private static final List<Parameter<?>> KNOWN =
            List.of(READ, HEARTBEAT, THRESHOLD, PRE_VOTE, Parameter.text("flag", "", ""));
    private static final Parameter<Set<Read>> SOME = Parameter.enumSet("some", Read.class, "");

    private enum Read {
        LINEARIZABLE,
        LEASE,
        AS_RELEASED
    }

    @Test
    void usesDefaultsForUnsetKeys() {
        Settings settings = Settings.of(KNOWN, Map.of("heartbeat", "2s"));

        assertThat(settings.get(READ)).isEqualTo(Read.LINEARIZABLE);
        assertThat(settings.get(HEARTBEAT)).isEqualTo(Duration.ofSeconds(2));
        assertThat(settings.get(THRESHOLD)).isEqualTo(1000);
        assertThat(settings.get(PRE_VOTE)).isTrue();
        assertThat(settings.all().keySet())
                .containsExactly("read", "heartbeat", "snapshot-threshold", "pre-vote", "flag");
    }

    @Test
    void parsesValuesAndKeepsOriginalText() {
        Settings settings = Settings.of(KNOWN, Map.of("read", "as-released", "heartbeat", "2000ms", "pre-vote", "off"));

        assertThat(settings.get(READ)).isEqualTo(Read.AS_RELEASED);
        assertThat(settings.get(PRE_VOTE)).isFalse();
        assertThat(settings.text(HEARTBEAT)).isEqualTo("2000ms");
        assertThat(settings.all()).containsEntry("read", "as-released");
    }

    @Test
    void parsesEnumSets() {
        assertThat(Settings.of(List.of(SOME), Map.of()).get(SOME)).isEmpty();
        assertThat(Settings.of(List.of(SOME), Map.of("some", "lease,as-released"))
                        .get(SOME))
                .containsExactlyInAnyOrder(Read.LEASE, Read.AS_RELEASED);
        assertThatThrownBy(() -> Settings.of(List.of(SOME), Map.of("some", "lease,")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("it takes none, or some of linearizable,lease,as-released");
    }

    @ParameterizedTest
    @CsvSource({"raed,read", "heart-beat,heartbeat", "snapshot-count,snapshot-threshold", "prevote,pre-vote"})
    void suggestsNearestKeyWhenMisspelled(String input, String suggestion) {
        assertThatThrownBy(() -> Settings.of(KNOWN, Map.of(input, "x")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(input + " is not a setting")
                .hasMessageContaining("did you mean " + suggestion + "?")
                .hasMessageNotContaining("\n");
    }

    @ParameterizedTest
    @CsvSource({
        "read,fast",
        "heartbeat,100",
        "heartbeat,1ms",
        "heartbeat,11s",
        "heartbeat,-5ms",
        "snapshot-threshold,9",
        "snapshot-threshold,ten",
        "pre-vote,true"
    })
    void reportsAllowedValuesWhenValueIsInvalid(String name, String value) {
        assertThatThrownBy(() -> Settings.of(KNOWN, Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("the setting " + name + "=" + value + " is not allowed; it takes ")
                .hasMessageNotContaining("\n");
    }
}
