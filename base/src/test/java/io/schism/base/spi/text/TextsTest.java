package io.schism.base.spi.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TextsTest {
    @Test
    void marksOnlyTextThatWasShortened() {
        assertThat(Texts.truncate("abc", 3)).isEqualTo("abc");
        assertThat(Texts.truncate("abcd", 3)).isEqualTo("abc…");
        assertThat(Texts.fit("abc", 3)).isEqualTo("abc");
        assertThat(Texts.fit("abcd", 3)).isEqualTo("ab…");
        assertThat(Texts.fit("abcd", 0)).isEqualTo("…");
    }

    @Test
    void neverSplitsSurrogatePair() {
        assertThat(Texts.truncate("a😀b", 2)).isEqualTo("a…");
        assertThat(Texts.truncate("a😀b", 3)).isEqualTo("a😀…");
        assertThat(Texts.fit("a😀b", 3)).isEqualTo("a…");
        assertThat(Texts.tail("a😀b", 2)).isEqualTo("b");
        assertThat(Texts.tail("a😀b", 9)).isEqualTo("a😀b");
    }

    @Test
    void replacesControlAndFormatCharacters() {
        assertThat(Texts.blankControls("a\nb\u009bc\u202edé")).isEqualTo("a b c dé");
        assertThat(Texts.oneLine("a\r\n\tb\033")).isEqualTo("a b\uFFFD");
        assertThat(Texts.markControls("a\0b")).isEqualTo("a\uFFFDb");
        assertThat(Texts.replaceControls("a\tb", '$')).isEqualTo("a$b");
    }

    @Test
    void removesColorsAndOtherTerminalSequences() {
        assertThat(Texts.withoutColors("\033[1;31mWARN\033[m\033[K\033[?7h [0m"))
                .isEqualTo("WARN [0m");
    }

    @Test
    void wrapsWithoutBreakingWords() {
        assertThat(Texts.wrap(List.of("ab", "cd", "e", "longer than five", "f"), 5))
                .containsExactly("ab cd", "e", "longer than five", "f");
    }
}
