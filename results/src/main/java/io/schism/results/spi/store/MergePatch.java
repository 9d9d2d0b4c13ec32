package io.schism.results.spi.store;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The difference between two JSON objects, as defined by RFC 7386. A null member is the same as a missing one. */
final class MergePatch {
    private MergePatch() {}

    /** Returns the patch that turns one object into another. */
    static Map<String, @Nullable Object> between(Map<?, ?> source, Map<?, ?> target) {
        Map<String, @Nullable Object> patch = new LinkedHashMap<>();
        for (Map.Entry<?, ?> member : target.entrySet()) {
            Object before = source.get(member.getKey());
            Object after = member.getValue();
            if (!Objects.equals(before, after)) {
                patch.put(
                        String.valueOf(member.getKey()),
                        before instanceof Map<?, ?> from && after instanceof Map<?, ?> to ? between(from, to) : after);
            }
        }
        for (Object name : source.keySet()) {
            if (!target.containsKey(name)) {
                patch.put(String.valueOf(name), null);
            }
        }
        return patch;
    }

    /** Returns a copy of an object with a patch applied. */
    static Map<String, @Nullable Object> apply(Map<?, ?> source, Map<?, ?> patch) {
        Map<String, @Nullable Object> target = new LinkedHashMap<>();
        for (Map.Entry<?, ?> member : source.entrySet()) {
            target.put(String.valueOf(member.getKey()), member.getValue());
        }
        for (Map.Entry<?, ?> change : patch.entrySet()) {
            String name = String.valueOf(change.getKey());
            if (change.getValue() == null) {
                target.remove(name);
            } else if (change.getValue() instanceof Map<?, ?> nested) {
                target.put(name, apply(target.get(name) instanceof Map<?, ?> before ? before : Map.of(), nested));
            } else {
                target.put(name, change.getValue());
            }
        }
        return target;
    }
}
