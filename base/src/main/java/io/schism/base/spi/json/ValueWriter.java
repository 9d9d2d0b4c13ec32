package io.schism.base.spi.json;

import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.Texts;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JsonGenerator;

/** Writes the values of a history as JSON. Stateless. */
public final class ValueWriter {
    private static final Pattern BEFORE_SURROGATE = Pattern.compile("(?<!\\\\)\\\\++(?=ud[89a-f]|\\p{Cs})");

    private ValueWriter() {}

    /**
     * Writes null, a Boolean, a Long, a finite Double, a String, a List, or a Map with String keys.
     *
     * @throws IllegalArgumentException if the value or a nested value has another type
     */
    public static void write(JsonGenerator generator, @Nullable Object value) {
        if (value == null) {
            generator.writeNull();
        } else if (value instanceof Long number) {
            generator.writeNumber(number.longValue());
        } else if (value instanceof String text) {
            generator.writeString(Secrets.mask(text));
        } else if (value instanceof List<?> list) {
            generator.writeStartArray();
            for (int i = 0, size = list.size(); i < size; i++) {
                write(generator, list.get(i));
            }
            generator.writeEndArray();
        } else if (value instanceof Map<?, ?> map) {
            generator.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                generator.writeName(name(entry.getKey()));
                write(generator, entry.getValue());
            }
            generator.writeEndObject();
        } else if (value instanceof Boolean bool) {
            generator.writeBoolean(bool);
        } else if (value instanceof Double number && !number.isNaN() && !number.isInfinite()) {
            generator.writeNumber(number.doubleValue());
        } else {
            throw new IllegalArgumentException(
                    "value " + value + " (" + value.getClass().getSimpleName()
                            + ") cannot be written to a history; use null, Boolean, Long, finite Double, String, List or Map");
        }
    }

    private static String name(@Nullable Object key) {
        if (key instanceof String text) {
            return readableName(Secrets.mask(text));
        }
        throw new IllegalArgumentException("map key " + key + " cannot be written to a history; use a String");
    }

    /**
     * Jackson's parsers reject a name with half a surrogate pair, so the name holds the text of its escape. A
     * name that already has such text has those backslashes doubled, which keeps different names different.
     */
    static String readableName(String name) {
        return Texts.encodable(
                name.indexOf('\\') < 0 ? name : BEFORE_SURROGATE.matcher(name).replaceAll("$0$0"));
    }
}
