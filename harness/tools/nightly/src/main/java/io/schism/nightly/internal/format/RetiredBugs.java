package io.schism.nightly.internal.format;

import io.schism.base.spi.file.ResourceText;
import io.schism.base.spi.input.InputValue;
import io.schism.results.spi.spec.KnownBug;
import java.util.List;
import java.util.Map;

/** Migrates the entries of a baseline that name a bug which the lists of the systems do not define. Thread-safe. */
public final class RetiredBugs {
    private static final List<InputValue> DEFINITIONS = InputValue.parse(
                    ResourceText.read(RetiredBugs.class, "retired-bugs.yaml"))
            .items();

    /** An entry with one of these keys is the user's own definition, or a mistake. */
    private static final List<String> DEFINING_KEYS = List.of("match", "versions", "fixed", "settings", "corrupts");

    private RetiredBugs() {}

    /** Returns an entry that names a retired bug with the definition of that bug added, and any other as it is. */
    public static KnownBug migrate(KnownBug entry) {
        Map<String, Object> members = entry.toMap();
        if (DEFINING_KEYS.stream().anyMatch(members::containsKey)) {
            return entry;
        }
        return DEFINITIONS.stream()
                .filter(definition -> definition.get("id").text().equals(entry.id()))
                .findFirst()
                .map(definition -> {
                    definition.members().forEach((key, value) -> members.put(key, value.toJson()));
                    return KnownBug.fromMap(members);
                })
                .orElse(entry);
    }
}
