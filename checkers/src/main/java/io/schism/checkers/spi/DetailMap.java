package io.schism.checkers.spi;

import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The details of a result or of its evidence. It carries the records that a checker gave, and as a map it is their
 * JSON. Details that come from a file, or that a checker gave as a map, have no records. Immutable.
 *
 * <p>A record that Schism reads back must equal what {@link Records#fromJson} makes of its JSON, so that fresh and
 * stored results behave alike. Its collections must not change afterwards.
 */
public final class DetailMap extends AbstractMap<String, @Nullable Object> {
    private final Map<String, @Nullable Object> json;
    private final List<Record> records;

    private DetailMap(Map<String, @Nullable Object> json, List<Record> records) {
        this.json = Collections.unmodifiableMap(json);
        this.records = records;
    }

    /** Returns the given details if they are of this class, and otherwise a copy. */
    public static DetailMap from(Map<String, ? extends @Nullable Object> details) {
        return details instanceof DetailMap same ? same : new DetailMap(new LinkedHashMap<>(details), List.of());
    }

    /** Returns the details that consist of a record. */
    public static DetailMap of(Record record) {
        return new DetailMap(Records.toJson(record), List.of(record));
    }

    /** Returns a copy that also has the components of a record, replacing those of the same name. */
    public DetailMap with(Record more) {
        Map<String, @Nullable Object> added = Records.toJson(more);
        Map<String, @Nullable Object> all = new LinkedHashMap<>(json);
        all.putAll(added);
        // A record is dropped if the JSON has another value under the name of one of its components.
        List<Record> kept = new ArrayList<>(records);
        kept.removeIf(earlier -> Records.names(earlier).anyMatch(added::containsKey));
        if (Records.names(more).allMatch(name -> added.containsKey(name) || !json.containsKey(name))) {
            kept.add(more);
        }
        return new DetailMap(all, kept);
    }

    /** Returns the carried record of a type, or else {@linkplain Records#fromJson reads} one from the JSON. */
    public <R extends Record> Optional<R> as(Class<R> type) {
        for (Record record : records) {
            if (type.isInstance(record)) {
                return Optional.of(type.cast(record));
            }
        }
        return Records.fromJson(json, type);
    }

    @Override
    public @Nullable Object get(Object key) {
        return json.get(key);
    }

    @Override
    public Set<Entry<String, @Nullable Object>> entrySet() {
        return json.entrySet();
    }
}
