package io.schism.checkers.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.base.spi.text.InputLimit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests histories as users paste and save them, and those beyond a limit. Each template has one value, {@code %s}. */
class SavedHistoriesTest {
    private static final String JSON = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":%s}\n";
    private static final String ARRAY = "[\n" + JSON + "]\n";
    private static final String EDN = "{:process 0, :type :invoke, :f :write, :value %s}\n";
    private static final String VECTOR = "[" + EDN + "]\n";
    private static final String ROW = "{\"Call\":1,\"Return\":2,\"Input\":{\"Op\":\"put\",\"Value\":%s}}\n";
    private static final String TEXT = "0\t:invoke\t:write\t%s\n";

    private static List<Operation> read(byte[] bytes, HistoryOptions options) throws IOException {
        return HistoryReader.read(new ByteArrayInputStream(bytes), "h", options)
                .history()
                .operations();
    }

    private static List<Operation> read(String text) throws IOException {
        return read(text.getBytes(UTF_8), HistoryOptions.ofDefaults());
    }

    @ParameterizedTest
    @ValueSource(strings = {JSON, ARRAY, EDN, VECTOR, ROW})
    void skipsTextAboveTheHistory(String template) throws IOException {
        String history = template.formatted(1);
        for (String above : List.of(
                "$ cat store/latest/history.edn",
                "[me@host ~]$ cat h",
                "(venv) ❯ cat h",
                "# Run 3\n\n```json",
                "// \"stale\" read",
                "<!-- from CI -->",
                "; a comment")) {
            assertThat(read(above + "\r\n" + history)).as(above).isEqualTo(read(history));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JSON, ARRAY, EDN, VECTOR, ROW})
    void namesTheLineOfOtherText(String template) {
        String history = template.formatted(1);

        assertThatThrownBy(() -> read("$ jq '{a}' h\n" + history)).hasMessageStartingWith("h:1:");
        assertThatThrownBy(() -> read("ue 1}\n" + history)).hasMessageStartingWith("h:1:");
        assertThatThrownBy(() -> read("```\n" + history + "```"))
                .hasMessageStartingWith("h:" + (history.lines().count() + 2) + ":")
                .hasMessageNotContaining("killed");
    }

    @ParameterizedTest
    @ValueSource(strings = {JSON, ARRAY, EDN, ROW, TEXT})
    void readsEveryMarkedEncodingAndNamesAnyOther(String template) throws IOException {
        String history = template.formatted("\"é\"");
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
            byte[] bytes = ("\uFEFF" + history).getBytes(Charset.forName(charset));
            assertThat(read(bytes, HistoryOptions.ofDefaults())).as(charset).isEqualTo(read(history));
        }
        assertThatThrownBy(() -> read(history.getBytes(ISO_8859_1), HistoryOptions.ofDefaults()))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageEndingWith("is not valid UTF-8; save it as UTF-8");
    }

    @Test
    void opensARunThatWasKilledAtAnyByte() throws IOException {
        byte[] first = JSON.formatted("2.0").getBytes(UTF_8);
        byte[] all = (JSON.formatted("2.0") + JSON.formatted("\"é中😀\"")).getBytes(UTF_8);
        HistoryOptions options = HistoryOptions.ofDefaults().forOwnRun();
        for (int length = first.length; length < all.length - 1; length++) {
            byte[] torn = Arrays.copyOf(all, length);
            List<Operation> streamed = new ArrayList<>();
            new HistoryStream(() -> new ByteArrayInputStream(torn), "h", options).forEachBatch(streamed::addAll);

            assertThat(read(torn, options))
                    .isEqualTo(streamed)
                    .extracting(Operation::value)
                    .containsExactly(2.0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {JSON, EDN, ROW, TEXT})
    void namesTheLimitThatAValueExceeds(String template) {
        assertExceeds(template.formatted("7".repeat(5_000_000)), InputLimit.NUMBER_LENGTH);
        assertExceeds(template.formatted("0." + "7".repeat(5_000)), InputLimit.NUMBER_LENGTH);
        assertExceeds(template.formatted("[".repeat(100_000)), InputLimit.NESTING);
        if (!template.equals(TEXT)) {
            assertExceeds(template.formatted('"' + "x".repeat(21_000_000) + '"'), InputLimit.STRING_LENGTH);
        }
    }

    @Test
    void limitsTheExpansionOfAllGzipMembers() throws IOException {
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        for (int i = 0; i < 30; i++) {
            try (OutputStream member = new GZIPOutputStream(members)) {
                member.write(" ".repeat(1 << 20).getBytes(UTF_8));
            }
        }

        assertThatThrownBy(() -> read(members.toByteArray(), HistoryOptions.ofDefaults()))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageContaining("exceeds the limit of " + InputLimit.EXPANSION);
    }

    private static void assertExceeds(String history, InputLimit limit) {
        assertThatThrownBy(() -> read(history))
                .isInstanceOf(MalformedHistoryException.class)
                .hasMessageStartingWith("h:1:")
                .hasMessageContaining("exceeds the limit of " + limit);
    }
}
