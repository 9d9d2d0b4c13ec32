package io.schism.base.spi.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.text.InputLimit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class YamlTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Our nightly test",
                "root@cp1:~# cat test.yaml",
                "[root@cp1 ~]# cat test.yaml",
                "$ cat test.yaml",
                "PS C:\\tests> type test.yaml",
                "```yaml"
            })
    void namesTheLineOfATitle(String title) {
        for (String content : List.of("nodes: 3\nsystem: etcd\n", "\n- id: a\n", "---\nnodes: 3\n")) {
            assertThatThrownBy(() -> InputValue.parse("# A comment\n" + title + "\n" + content))
                    .hasMessageStartingWith("line 2: ")
                    .hasMessageContaining("a title, a prompt or a code fence");
        }
    }

    @Test
    void namesTheLineThatLacksAColon() {
        assertThatThrownBy(() -> InputValue.parse("nodes: 3\nsystem etcd\n\nrate: 5\n"))
                .hasMessageStartingWith("line 2: ");
    }

    @Test
    void namesANoBreakSpace() {
        assertThatThrownBy(() -> InputValue.parse("nodes: 3\nsystem:\u00A0etcd\nrate: 5\n"))
                .hasMessageContainingAll("line 2: ", "no-break space");
    }

    @Test
    void namesAControlCharacter() {
        assertThatThrownBy(() -> InputValue.parse("nodes: 3\ns\0y\0"))
                .hasMessageContainingAll("line 2: ", "U+0000", "UTF-8");
    }

    @Test
    void refusesNestingBeyondTheLimit() {
        int limit = InputLimit.NESTING.value();
        assertThat(InputValue.parse("[".repeat(limit) + "]".repeat(limit)).toJson())
                .isInstanceOf(List.class);
        for (String text : List.of("[".repeat(100_000), "- ".repeat(100_000), "a: &a [*a]")) {
            assertThatThrownBy(() -> InputValue.parse(text)).hasMessageContaining(InputLimit.NESTING.toString());
        }
    }

    @Test
    void expandsAliasesUpToTheLimit() {
        StringBuilder text = new StringBuilder("a0: &a0 [x]\n");
        assertThat(InputValue.parse(text + "b: *a0").get("b").toJson()).isEqualTo(List.of("x"));
        for (int i = 1; i < 40; i++) {
            text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> YamlText.load(text + "? *a39\n: 1"))
                .hasMessageContaining(InputLimit.ALIASED_LENGTH.toString());
    }

    @Test
    void readsBooleansInAnyCase() {
        assertThat(InputValue.parse("keep-settings: TRUE").flag("keep-settings"))
                .isTrue();
        assertThat(InputValue.parse("keep-settings: False").flag("keep-settings"))
                .isFalse();
    }
}
