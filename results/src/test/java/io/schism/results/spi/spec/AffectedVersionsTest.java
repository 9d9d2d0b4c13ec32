package io.schism.results.spi.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AffectedVersionsTest {
    @ParameterizedTest
    @CsvSource({
        "3.5 3.7.5,   3.4.44,         false, ''",
        "3.5 3.7.5,   3.5.0-rc.1,     true,  ''",
        "3.5 3.7.5,   3.6.18,         true,  ''",
        "3.5 3.7.5,   3.7.5-acme.2,   true,  ''",
        "3.5 3.7.5,   3.7.10,         true,  3.7.5",
        "3.7.5 3.5,   3.8.0-alpha.0,  true,  3.7.5",
        "3.7 3.7.5,   3.7.0,          true,  ''",
        "3.7 3.7.5,   3.10.0,         true,  3.7.5",
        "3.7,         3.7.99,         true,  ''",
        "3.7,         4.0.0,          true,  3.7",
        "3.2.2 3.3.0, 3.2.1,          false, ''",
        "3.2.2 3.3.0, 3.3.0-SNAPSHOT, true,  ''",
        "3.2.2 3.3.0, 3.4.0-SNAPSHOT, true,  3.3.0",
        "1.1.4,       1.2.0.Final,    true,  1.1.4",
        "0.17.8,      v0.18.0,        true,  0.17.8",
        "1,           1.4.2,          true,  ''",
        "1,           10.0.0,         false, ''",
        "3.7,         main,           false, ''",
        "3.7,         4321abc,        false, ''",
        "3.7,         '',             false, ''",
        "main,        main,           true,  ''",
        "main,        3.7.5,          false, ''",
        "'',          '',             true,  ''",
        "'',          3.8.0,          true,  ''"
    })
    void presumesAnUnfixedBugInEveryLaterVersion(String seen, String version, boolean affected, String knownUpTo) {
        AffectedVersions versions = of(seen, "");

        assertThat(versions.includes(version)).isEqualTo(affected);
        assertThat(versions.knownUpTo(version).orElse("")).isEqualTo(knownUpTo);
    }

    @ParameterizedTest
    @CsvSource({
        "3.2.9,           false",
        "3.3.27,          true",
        "3.4.30,          true",
        "3.4.31,          false",
        "3.5.99,          true",
        "3.6.8,           true",
        "3.6.8-acme.1,    true",
        "3.6.9-acme.1,    false",
        "3.6.9-SNAPSHOT,  false",
        "3.6.9-rc.0,      false",
        "3.6.10,          false",
        "3.7.0-alpha.0,   false",
        "3.10.0,          false",
        "main,            false"
    })
    void excludesEveryBuildThatMayHaveTheFix(String version, boolean affected) {
        AffectedVersions versions = of("3.3", "3.6.9 3.4.31");

        assertThat(versions.includes(version)).isEqualTo(affected);
        assertThat(versions.knownUpTo(version)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3.5 3.6 3.7.5, '',            3.5 to 3.7.5",
        "3.3.0,         '',            3.3.0",
        "'',            3.4.31 3.5.13, 'before 3.4.31, 3.5.13'",
        "'',            '',            ''"
    })
    void describesTheVersions(String seen, String fixed, String expected) {
        assertThat(of(seen, fixed).describe()).isEqualTo(expected);
    }

    private static AffectedVersions of(String seen, String fixed) {
        return new AffectedVersions(words(seen), words(fixed));
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }
}
