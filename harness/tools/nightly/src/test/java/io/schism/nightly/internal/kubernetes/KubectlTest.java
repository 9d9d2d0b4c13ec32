package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KubectlTest {
    /** More than a pipe holds. */
    private static final String LARGE = "\u00e9".repeat(1 << 20);

    @Test
    void timesOutWhenKubectlDoesNotReadItsInput() {
        Kubectl.Result result = script("exec sleep 120").run(Duration.ofMillis(100), LARGE);

        assertThat(result.exitCode()).isEqualTo(-1);
        assertThat(result.errors()).startsWith("kubectl did not respond");
    }

    @Test
    void passesLargeInputAndKeepsErrorsSeparate() {
        Kubectl.Result result = script("cat; echo warning >&2; exit 3").run(Duration.ofMinutes(1), LARGE);

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.errors()).isEqualTo("warning\n");
        assertThat(result.output().equals(LARGE)).as("the output is the input").isTrue();
    }

    @Test
    void refusesEndlessOutputOnEitherStream() {
        for (String flood : List.of("exec yes", "exec yes >&2")) {
            Kubectl.Result result = script(flood).run(Duration.ofMinutes(1), "");

            assertThat(result.exitCode()).isEqualTo(-1);
            assertThat(result.errors()).isEqualTo("the output of kubectl exceeds the limit of 16,777,216 bytes");
        }
    }

    private static Kubectl script(String script) {
        return new Kubectl(List.of("sh", "-c", script), "", "");
    }
}
