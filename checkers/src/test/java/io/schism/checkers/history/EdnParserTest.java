package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;

/** Compares the parser with Jackson on random values that both notations can express. */
class EdnParserTest {
    private static final List<String> SCALARS = List.of(
            "true",
            "0",
            "-0.0",
            "2.0",
            "2e0",
            "-1.50",
            "1e400",
            "1e-400",
            "1e9999999999",
            "9223372036854775808",
            "0.1234567890123456789",
            "\"\"",
            "\"a\\\"b\\n\"",
            "\"é\\u00e9\"",
            "\"];#\"");

    @Test
    void agreesWithJacksonWhereverTheInputIsSplit() throws IOException {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            String json = value(random, 0);
            String edn = json.replaceAll("\"(k\\d)\":", ":$1 #_ [x] ").replace("null", "nil");
            EdnParser parser = new EdnParser("h", new StringReader(edn) {
                @Override
                public int read(char[] buffer, int offset, int length) throws IOException {
                    return super.read(buffer, offset, Math.min(length, 1 + random.nextInt(4)));
                }
            });

            assertThat(parser.value()).as("seed %d: %s", seed, edn).isEqualTo(OperationJson.readUserValue(json));
            assertThat(parser.problem()).isNull();
            assertThat(parser.peek()).isEqualTo(EdnParser.END);
        }
    }

    private static String value(Random random, int depth) {
        if (depth == 3 || random.nextInt(3) == 0) {
            return random.nextInt(10) == 0 ? "null" : SCALARS.get(random.nextInt(SCALARS.size()));
        }
        boolean map = random.nextBoolean();
        StringJoiner parts = map ? new StringJoiner(",", "{", "}") : new StringJoiner(",\n", "[", "]");
        for (int i = random.nextInt(5); i > 0; i--) {
            parts.add((map ? "\"k" + i + "\":" : "") + value(random, depth + 1));
        }
        return parts.toString();
    }
}
