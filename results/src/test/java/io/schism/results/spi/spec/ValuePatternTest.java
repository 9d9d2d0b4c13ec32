package io.schism.results.spi.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.input.InputValue;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ValuePatternTest {
    private static final Map<String, Object> REQUEST = Map.of(
            "f",
            "txn",
            "at",
            -1L,
            "if",
            List.of(),
            "then",
            List.of(List.of("put", Map.of("key", "a.b", "previous", true))));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {f: txn}                          | true
            {f: tx}                           | false
            {f: [get, t*]}                    | true
            {f: txn, at: 0}                   | false
            {at: "<0"}                        | true
            {at: ">-1"}                       | false
            {if: absent, else: absent}        | true
            {then: absent}                    | false
            {else: "*"}                       | false
            {then: put}                       | true
            {then: {previous: true, key: a*}} | true
            {then: {key: "..*"}}              | false
            {f: {key: txn}}                   | false
            {f: []}                           | false
            """)
    void matchesOnlyWhatItDescribes(String pattern, boolean expected) {
        assertThat(new ValuePattern(InputValue.parse(pattern)).matches(REQUEST)).isEqualTo(expected);
    }
}
