package io.schism.checkers;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.OperationJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Compares verdicts on generated histories with those of commit a4e39289, the last one whose checkers saw each history
 * as a whole. {@code baseline-verdicts.properties} has a checksum of each family's histories and one letter for each
 * verdict. After changing a generator, renew the file with {@code scripts/record-verdicts}.
 */
public final class BaselineVerdicts {
    /** The directory to which the histories are written for that script, instead of being checked. */
    private static final @Nullable String EXPORT = System.getProperty("schism.exportHistories");

    private BaselineVerdicts() {}

    /**
     * Asserts that each history has the baseline's verdict, unless that was unknown.
     *
     * @param model the baseline's {@code --model}, which names the family
     * @param generator generates the history of each seed from 0 to {@code count - 1}
     */
    public static void assertSame(
            String model, int count, LongFunction<History> generator, Function<History, Verdict> check) {
        List<History> histories = new ArrayList<>();
        List<byte[]> files = new ArrayList<>();
        CRC32 checksum = new CRC32();
        for (int seed = 0; seed < count; seed++) {
            histories.add(generator.apply(seed));
            files.add(jsonLines(histories.get(seed)));
            // The order of an object's fields may differ between JVMs, but its length does not.
            checksum.update((files.get(seed).length + " ").getBytes(StandardCharsets.UTF_8));
        }
        if (EXPORT != null) {
            export(Path.of(EXPORT, model + "." + checksum.getValue()), files);
            return;
        }
        String recorded = load().getProperty(model + "." + checksum.getValue(), "");
        assertThat(recorded)
                .as("the verdicts of %s; if its generator has changed, run scripts/record-verdicts", model)
                .hasSize(count);
        Set<Verdict> seen = EnumSet.noneOf(Verdict.class);
        for (int seed = 0; seed < count; seed++) {
            if (recorded.charAt(seed) != 'u') {
                Verdict expected = recorded.charAt(seed) == 'v' ? Verdict.VALID : Verdict.INVALID;
                assertThat(check.apply(histories.get(seed)))
                        .as("%s, seed %d", model, seed)
                        .isEqualTo(expected);
                seen.add(expected);
            }
        }
        assertThat(seen).as(model).contains(Verdict.VALID, Verdict.INVALID);
    }

    private static byte[] jsonLines(History history) {
        StringBuilder lines = new StringBuilder();
        for (Operation operation : history.operations()) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            if (operation.time() >= 0) {
                fields.put("time", operation.time());
            }
            fields.put("process", operation.ofClient() ? (Object) (long) operation.process() : "nemesis");
            fields.put("type", operation.type().word());
            fields.put("f", operation.f());
            fields.put("key", operation.key());
            fields.put("value", operation.value());
            fields.put("error", operation.error());
            lines.append(OperationJson.text(fields)).append('\n');
        }
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void export(Path directory, List<byte[]> files) {
        try {
            Files.createDirectories(directory);
            for (int seed = 0; seed < files.size(); seed++) {
                Files.write(directory.resolve("%05d.jsonl".formatted(seed)), files.get(seed));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Properties load() {
        try (InputStream in = BaselineVerdicts.class.getResourceAsStream("baseline-verdicts.properties")) {
            Properties verdicts = new Properties();
            verdicts.load(in);
            return verdicts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
