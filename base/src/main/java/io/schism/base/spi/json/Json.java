package io.schism.base.spi.json;

import io.schism.base.spi.text.Texts;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;
import shaded.schism.com.fasterxml.jackson.core.JsonGenerator;
import shaded.schism.com.fasterxml.jackson.core.JsonParser;
import shaded.schism.com.fasterxml.jackson.core.JsonProcessingException;
import shaded.schism.com.fasterxml.jackson.core.type.TypeReference;
import shaded.schism.com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import shaded.schism.com.fasterxml.jackson.databind.DeserializationContext;
import shaded.schism.com.fasterxml.jackson.databind.DeserializationFeature;
import shaded.schism.com.fasterxml.jackson.databind.JsonDeserializer;
import shaded.schism.com.fasterxml.jackson.databind.JsonSerializer;
import shaded.schism.com.fasterxml.jackson.databind.MapperFeature;
import shaded.schism.com.fasterxml.jackson.databind.ObjectMapper;
import shaded.schism.com.fasterxml.jackson.databind.ObjectWriter;
import shaded.schism.com.fasterxml.jackson.databind.SerializerProvider;
import shaded.schism.com.fasterxml.jackson.databind.cfg.EnumFeature;
import shaded.schism.com.fasterxml.jackson.databind.json.JsonMapper;
import shaded.schism.com.fasterxml.jackson.databind.module.SimpleModule;
import shaded.schism.com.fasterxml.jackson.databind.ser.std.ToStringSerializer;

/**
 * Converts records, maps and lists to and from JSON. Durations are written in nanoseconds. Integers in maps are read as
 * {@link Long}. Missing properties become empty, null or zero, and unknown ones are ignored. Thread-safe.
 *
 * <p>Each mapper is created on first use, because that takes a noticeable part of a short command.
 */
public final class Json {
    private Json() {}

    /** Starts a mapper with lower-case enums and ISO instants, which reads a null string, list or map as empty. */
    public static JsonMapper.Builder builder() {
        JsonSetter.Value empty = JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY);
        return JsonMapper.builder()
                .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                .withConfigOverride(String.class, type -> type.setSetterInfo(empty))
                .withConfigOverride(List.class, type -> type.setSetterInfo(empty))
                .withConfigOverride(Map.class, type -> type.setSetterInfo(empty))
                .addModule(new SimpleModule()
                        .addSerializer(Instant.class, ToStringSerializer.instance)
                        .addDeserializer(Instant.class, new IsoInstant()));
    }

    /** Returns the mapper of this class. It is shared, so configure only a copy. */
    public static ObjectMapper mapper() {
        return Lenient.MAPPER;
    }

    /**
     * Returns a mapper with Jackson's defaults, for other programs' JSON, whose integers may exceed a {@code long}. It
     * is shared, so configure only a copy.
     */
    public static ObjectMapper plainMapper() {
        return Plain.MAPPER;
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
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("cannot serialize the value as JSON: " + e.getOriginalMessage(), e);
        }
    }

    private static String withReadableNames(ObjectWriter writer, @Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator generator = new JsonGeneratorDelegate(writer.createGenerator(text), false) {
            @Override
            public void writeFieldName(String name) throws IOException {
                super.writeFieldName(ValueWriter.readableName(name));
            }
        }) {
            writer.writeValue(generator, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /**
     * Parses a JSON object.
     *
     * @throws JsonProcessingException if the text is not a single JSON object
     */
    public static Map<String, @Nullable Object> object(String text) throws JsonProcessingException {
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
        } catch (JsonProcessingException damaged) {
            return Optional.empty();
        }
    }

    private static final class Lenient {
        static final TypeReference<Map<String, @Nullable Object>> OBJECT = new TypeReference<>() {};
        static final ObjectMapper MAPPER = builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .addModule(new SimpleModule().addSerializer(Duration.class, new Nanos()))
                .build();
    }

    private static final class Plain {
        static final ObjectMapper MAPPER = new ObjectMapper();
    }

    private static final class Nanos extends JsonSerializer<Duration> {
        @Override
        public void serialize(Duration time, JsonGenerator generator, SerializerProvider provider) throws IOException {
            generator.writeNumber(time.toNanos());
        }
    }

    private static final class IsoInstant extends JsonDeserializer<Instant> {
        @Override
        public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return Instant.parse(parser.getText());
        }
    }
}
