package io.schism.base.spi.json;

import io.schism.base.spi.text.Texts;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.type.TypeReference;
import shaded.schism.tools.jackson.core.util.JsonGeneratorDelegate;
import shaded.schism.tools.jackson.databind.DeserializationContext;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.MapperFeature;
import shaded.schism.tools.jackson.databind.ObjectWriter;
import shaded.schism.tools.jackson.databind.SerializationContext;
import shaded.schism.tools.jackson.databind.ValueDeserializer;
import shaded.schism.tools.jackson.databind.ValueSerializer;
import shaded.schism.tools.jackson.databind.cfg.EnumFeature;
import shaded.schism.tools.jackson.databind.json.JsonMapper;
import shaded.schism.tools.jackson.databind.module.SimpleModule;
import shaded.schism.tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Converts records, maps and lists to and from JSON. Durations are in nanoseconds. Integers in maps are read as
 * {@link Long}. Missing properties become empty, null or zero, and unknown ones are ignored. Thread-safe.
 *
 * <p>Each mapper is created on first use, because that takes a noticeable part of a short command.
 */
public final class Json {
    private Json() {}

    /**
     * Starts a mapper with lower-case enums and ISO instants, which reads a null string, list or map as empty. It has
     * the defaults of Jackson 2, which define the stored formats: keys in the order of declaration, enums by name, and
     * zero for a missing number.
     */
    public static JsonMapper.Builder builder() {
        JsonSetter.Value empty = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY);
        return JsonMapper.builder(JsonStreams.factory().build())
                .configureForJackson2()
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                .withConfigOverride(String.class, type -> type.setNullHandling(empty))
                .withConfigOverride(List.class, type -> type.setNullHandling(empty))
                .withConfigOverride(Map.class, type -> type.setNullHandling(empty))
                .addModule(new SimpleModule()
                        .addSerializer(Instant.class, ToStringSerializer.instance)
                        .addDeserializer(Instant.class, new IsoInstant()));
    }

    /** Returns the mapper of this class. */
    public static JsonMapper mapper() {
        return Lenient.MAPPER;
    }

    /**
     * Returns a mapper for other programs' JSON, whose integers may exceed a {@code long}. It stops reading after the
     * first value.
     */
    public static JsonMapper plainMapper() {
        return Plain.MAPPER;
    }

    /**
     * Parses another program's response or file with {@link #plainMapper}, for callers to whom malformed text is one
     * more way in which reading can fail.
     */
    public static JsonNode tree(String text) throws IOException {
        try {
            return plainMapper().readTree(text);
        } catch (JacksonException e) {
            throw new IOException(JsonStreams.problem(e), e);
        }
    }

    /** Serializes a value on one line. */
    public static String line(@Nullable Object value) {
        return write(mapper().writer(), value);
    }

    /** Serializes a value with indentation. */
    public static String indented(@Nullable Object value) {
        return write(mapper().writerWithDefaultPrettyPrinter(), value);
    }

    /**
     * Serializes a value with the given writer, as text that UTF-8 can hold.
     *
     * @throws IllegalArgumentException if the value has no JSON form
     */
    public static String write(ObjectWriter writer, @Nullable Object value) {
        try {
            String json = writer.writeValueAsString(value);
            return Texts.encodable(json).equals(json) ? json : Texts.encodable(withReadableNames(writer, value));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("cannot serialize the value as JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static String withReadableNames(ObjectWriter writer, @Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = new JsonGeneratorDelegate(writer.createGenerator(text), false) {
            @Override
            public JsonGenerator writeName(String name) {
                return super.writeName(ValueWriter.readableName(name));
            }
        }) {
            writer.writeValue(generator, value);
        }
        return text.toString();
    }

    /**
     * Parses a JSON object.
     *
     * @throws JacksonException if the text is not a single JSON object
     */
    public static Map<String, @Nullable Object> object(String text) {
        Map<String, @Nullable Object> object = mapper().readValue(text, Lenient.OBJECT);
        return object == null ? Map.of() : object;
    }

    /** Returns an object as it would be read back, so that equal numbers have the same type. */
    public static Map<String, @Nullable Object> members(Map<String, ? extends @Nullable Object> object) {
        return mapper().convertValue(object, Lenient.OBJECT);
    }

    /** Parses a record; empty if the text is malformed, for example a line truncated by a crash. */
    public static <T> Optional<T> read(String text, Class<T> type) {
        try {
            return Optional.ofNullable(mapper().readValue(text, type));
        } catch (JacksonException damaged) {
            return Optional.empty();
        }
    }

    private static final class Lenient {
        static final TypeReference<Map<String, @Nullable Object>> OBJECT = new TypeReference<>() {};
        static final JsonMapper MAPPER = builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .addModule(new SimpleModule()
                        .addSerializer(Duration.class, new Nanos())
                        .addDeserializer(Duration.class, new FromNanos()))
                .build();
    }

    private static final class Plain {
        static final JsonMapper MAPPER =
                JsonMapper.builderWithJackson2Defaults().build();
    }

    private static final class Nanos extends ValueSerializer<Duration> {
        @Override
        public void serialize(Duration time, JsonGenerator generator, SerializationContext context) {
            generator.writeNumber(time.toNanos());
        }
    }

    /** Jackson would read the number as seconds. */
    private static final class FromNanos extends ValueDeserializer<Duration> {
        @Override
        public Duration deserialize(JsonParser parser, DeserializationContext context) {
            return Duration.ofNanos(parser.getLongValue());
        }
    }

    private static final class IsoInstant extends ValueDeserializer<Instant> {
        @Override
        public Instant deserialize(JsonParser parser, DeserializationContext context) {
            return Instant.parse(parser.getString());
        }
    }
}
