package io.schism.base.spi.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonTest {
    enum Speed {
        VERY_SLOW;

        @Override
        public String toString() {
            return "very slow";
        }
    }

    record Sample(Speed speed, Duration pause, long count, List<String> names) {}

    @Test
    void writesKeysInTheOrderOfDeclarationAndReadsThemBack() {
        Sample sample = new Sample(Speed.VERY_SLOW, Duration.ofMillis(2), 3, List.of("a"));

        assertThat(Json.line(sample))
                .isEqualTo("{\"speed\":\"very_slow\",\"pause\":2000000,\"count\":3,\"names\":[\"a\"]}");
        assertThat(Json.read(Json.line(sample), Sample.class)).contains(sample);
    }

    @Test
    void readsMissingPropertiesAsZeroOrEmpty() {
        assertThat(Json.read("{\"speed\":\"very_slow\",\"pause\":0,\"other\":1}", Sample.class))
                .contains(new Sample(Speed.VERY_SLOW, Duration.ZERO, 0, List.of()));
    }

    @Test
    void failsToReadAMalformedResponseWithOneLine() {
        assertThatIOException()
                .isThrownBy(() -> Json.tree("[1"))
                .withMessage("Unexpected end-of-input: expected close marker for Array");
    }
}
