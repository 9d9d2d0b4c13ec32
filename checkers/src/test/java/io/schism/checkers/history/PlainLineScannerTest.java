package io.schism.checkers.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.ObjectReadContext;

/** Fuzzes the scanner against Jackson: whatever the scanner accepts, Jackson must read as the same operation. */
class PlainLineScannerTest {
    private static final int LINES = Integer.getInteger("schism.lines", 30_000);
    private static final List<String> PLAIN = List.of(
            "null",
            "true",
            "false",
            "0",
            "7",
            "-1",
            "-0",
            "999999999999999999",
            "2147483648",
            "\"\"",
            "\" \"",
            "\"read\"",
            "\"timeout\"",
            "\"Aa\"",
            "\"BB\"",
            "\"" + "x".repeat(70) + "\"",
            "[]",
            "{}");
    private static final List<String> UNUSUAL = List.of(
            "007",
            "-",
            "1.5",
            "1e3",
            "9223372036854775807",
            "9223372036854775808",
            "NaN",
            "-Infinity",
            "nul",
            "nullx",
            "\"é\"",
            "\"a\\\"b\"",
            "\"\\u0041\"",
            "\"nemesis\"",
            "\"3\"",
            "[1,]",
            "{\"a\":1,\"a\":null}");
    private static final List<String> OPTIONAL_FIELDS =
            List.of("key", "value", "error", "errorKind", "node", "final?", "extra", "values", "ke");
    private static final byte[] MUTATIONS = "{}[]\",:\\\n\t 01-.enf\u0000é".getBytes(StandardCharsets.ISO_8859_1);

    private final PlainLineScanner scanner = new PlainLineScanner(Interner.ofOneValue());

    @Test
    void agreesWithJackson() throws IOException {
        int accepted = 0;
        for (int seed = 0; seed < LINES; seed++) {
            Random random = new Random(seed);
            byte[] line = line(random).getBytes(StandardCharsets.UTF_8);
            for (int mutations = random.nextInt(5) - 2; mutations > 0; mutations--) {
                line[1 + random.nextInt(line.length - 1)] = MUTATIONS[random.nextInt(MUTATIONS.length)];
            }
            int length = random.nextInt(20) == 0 ? 1 + random.nextInt(line.length) : line.length;

            Operation scanned = scanner.scan(
                    Arrays.copyOf(Arrays.copyOf(line, length), length + 1 + PlainLineScanner.PADDING), 0, 42);

            if (scanned != null) {
                accepted++;
                try (JsonParser parser = JsonSource.JSON.createParser(ObjectReadContext.empty(), line, 0, length)) {
                    parser.nextToken();
                    Operation expected = new OperationFields(false, new Processes())
                            .read(parser, new OperationJson.Values(Interner.ofOneValue(), false), 42);
                    assertThat(scanned).as("seed %d", seed).isEqualTo(expected);
                    assertThat(scanner.end()).isEqualTo(parser.currentLocation().getByteOffset());
                }
            }
        }
        assertThat(accepted).isBetween(LINES / 5, LINES * 4 / 5);
    }

    private static String line(Random random) {
        List<String> fields = new ArrayList<>();
        String colon = random.nextBoolean() ? "\":" : "\": ";
        for (String name : List.of("index", "time", "process", "type", "f")) {
            String usual = name.equals("f")
                    ? "\"read\""
                    : name.equals("type")
                            ? '"' + pick(random, List.of("invoke", "ok", "fail", "info")) + '"'
                            : String.valueOf(random.nextInt(1000));
            if (random.nextInt(20) > 0) {
                fields.add('"' + name + colon + (random.nextInt(20) > 0 ? usual : value(random, 0)));
            }
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            fields.add('"' + pick(random, OPTIONAL_FIELDS) + colon + value(random, 0));
        }
        if (random.nextBoolean()) {
            Collections.shuffle(fields, random);
        }
        return "{" + String.join(random.nextBoolean() ? "," : ", ", fields) + "}";
    }

    private static String value(Random random, int depth) {
        if (depth == 3 || random.nextInt(3) > 0) {
            return pick(random, random.nextInt(12) == 0 ? UNUSUAL : PLAIN);
        }
        boolean map = random.nextBoolean();
        List<String> parts = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            parts.add((map ? "\"k" + random.nextInt(20) + "\":" : "") + value(random, depth + 1));
        }
        return (map ? "{" : "[") + String.join(random.nextBoolean() ? "," : ", ", parts) + (map ? "}" : "]");
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
