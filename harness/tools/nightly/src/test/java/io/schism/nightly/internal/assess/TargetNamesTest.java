package io.schism.nightly.internal.assess;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.results.spi.page.Page;
import io.schism.results.spi.report.MarkdownText;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Checks the names that people see of targets with many settings. */
class TargetNamesTest {
    private static final String MANY = "kraft 4.2.2 fetch.timeout.ms=4000 flags=<a>, b_c $1 segment.bytes=16384";

    @Test
    void shortensOnlyLongSettings() {
        TargetNames names = new TargetNames(List.of(MANY, "etcd 3.7.5 read=serializable"));

        assertThat(names.shorten("set on " + MANY + ", local and etcd 3.7.5 read=serializable, docker"))
                .isEqualTo("set on kraft 4.2.2 (your settings), local and etcd 3.7.5 read=serializable, docker");
        assertThat(names.describe())
                .containsExactly("kraft 4.2.2 (your settings) has " + MANY.substring("kraft 4.2.2 ".length()));
    }

    @Test
    void keepsTargetsOfOneReleaseApart() {
        List<String> all = List.of(
                MANY, MANY + " x=1", MANY + " x=2", MANY + " y=" + "a".repeat(40), MANY + " y=" + "b".repeat(40));

        assertThat(all.stream().map(new TargetNames(all)::shorten))
                .doesNotHaveDuplicates()
                .contains("kraft 4.2.2 (your settings with x=2)")
                .allMatch(name -> name.length() < 40);
    }

    @Test
    void commandKeepsTheNameThatItsIdsDependOnInEveryFormat() {
        String command = "schism test --target-name '" + MANY + ", local'";
        for (UnaryOperator<String> escape :
                List.<UnaryOperator<String>>of(text -> text, Page::escape, MarkdownText::escape)) {
            assertThat(new TargetNames(List.of(MANY))
                            .shorten(escape.apply(MANY + ": ") + escape.apply(command), escape))
                    .isEqualTo(escape.apply("kraft 4.2.2 (your settings): ") + escape.apply(command));
        }
    }
}
