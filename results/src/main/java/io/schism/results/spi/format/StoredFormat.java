package io.schism.results.spi.format;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.text.Texts;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import shaded.schism.com.fasterxml.jackson.annotation.JsonInclude;
import shaded.schism.com.fasterxml.jackson.annotation.JsonSetter;
import shaded.schism.com.fasterxml.jackson.annotation.Nulls;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.exc.StreamReadException;
import shaded.schism.tools.jackson.databind.DatabindException;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.cfg.JsonNodeFeature;
import shaded.schism.tools.jackson.databind.cfg.MapperConfig;
import shaded.schism.tools.jackson.databind.exc.MismatchedInputException;
import shaded.schism.tools.jackson.databind.exc.UnrecognizedPropertyException;
import shaded.schism.tools.jackson.databind.introspect.Annotated;
import shaded.schism.tools.jackson.databind.introspect.AnnotatedMember;
import shaded.schism.tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/**
 * A versioned JSON format: a record, and the migrations that lead to it. It describes a file, or each line of one.
 * Immutable.
 *
 * <p>An object without {@value #VERSION_KEY} has version 1. Binding is strict: an unknown key is an error, and so is a
 * missing one, unless its component has a {@link JsonInclude} annotation, which lets a writer omit it. An omitted
 * string, list or map is empty. Any change of the record's keys therefore needs a migration, which raises the version.
 *
 * @param <T> the stored record, or the value that it is {@linkplain #as converted} to
 */
public final class StoredFormat<T> {
    /** The key that holds the version. */
    public static final String VERSION_KEY = "formatVersion";

    private static final ObjectMapper MAPPER = Json.builder()
            .annotationIntrospector(new RequiredUnlessOmitted())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private final Class<?> type;
    private final Function<Object, T> fromRecord;
    private final Function<T, ?> toRecord;
    private final Consumer<ObjectNode> amendment;
    private final List<Consumer<ObjectNode>> migrations;

    private StoredFormat(
            Class<?> type,
            Function<Object, T> fromRecord,
            Function<T, ?> toRecord,
            Consumer<ObjectNode> amendment,
            List<Consumer<ObjectNode>> migrations) {
        this.type = type;
        this.fromRecord = fromRecord;
        this.toRecord = toRecord;
        this.amendment = amendment;
        this.migrations = migrations;
    }

    /** Returns version 1 of a format. */
    public static <T> StoredFormat<T> of(Class<T> type) {
        return new StoredFormat<>(type, type::cast, record -> record, object -> {}, List.of());
    }

    /**
     * Returns this format with an edit that brings the early forms of version 1, whose keys changed without a new
     * version, into its last form. The edit must leave that form as it is.
     */
    public StoredFormat<T> amended(Consumer<ObjectNode> edit) {
        return new StoredFormat<>(type, fromRecord, toRecord, amendment.andThen(edit), migrations);
    }

    /** Returns the objects in an array, for a migration to edit; none if the node is no array. */
    public static Stream<ObjectNode> objectsIn(JsonNode array) {
        return array.valueStream()
                .filter(item -> array.isArray() && item.isObject())
                .map(ObjectNode.class::cast);
    }

    /** Converts each item of a list, to or from its stored record. */
    public static <A, B> List<B> map(List<A> items, Function<A, B> conversion) {
        return items.stream().map(conversion).toList();
    }

    /** Returns the next version of this format, given the edit that turns an object of this version into one of that. */
    public StoredFormat<T> then(Consumer<ObjectNode> migration) {
        return new StoredFormat<>(
                type,
                fromRecord,
                toRecord,
                amendment,
                Stream.concat(migrations.stream(), Stream.of(migration)).toList());
    }

    /**
     * Returns this format for the values that its records stand for.
     *
     * @param reader converts a record; any exception marks the record as invalid
     * @param writer the inverse of the reader
     */
    public <V> StoredFormat<V> as(Function<T, V> reader, Function<V, T> writer) {
        return new StoredFormat<>(type, fromRecord.andThen(reader), writer.andThen(toRecord), amendment, migrations);
    }

    /** Returns this format for reading a part of its records. It cannot write. */
    public <V> StoredFormat<V> reading(Function<T, V> reader) {
        return as(reader, _ -> {
            throw new IllegalStateException("a part of a record cannot be written");
        });
    }

    /** Returns the version that is written. */
    public int version() {
        return migrations.size() + 1;
    }

    /** Returns the JSON object of a record, whose first key is the version. */
    public ObjectNode write(T record) {
        return MAPPER.createObjectNode().put(VERSION_KEY, version()).setAll(members(record));
    }

    /** Returns the JSON object of a record without the version. */
    public ObjectNode members(T record) {
        return MAPPER.valueToTree(toRecord.apply(record));
    }

    /**
     * Parses a JSON object of this version or an older one.
     *
     * @throws FormatException if its version is newer, or if a key is unknown or missing
     * @throws JacksonException if it is malformed
     */
    public T read(String text) {
        if (!(MAPPER.readTree(text) instanceof ObjectNode object)) {
            throw new StreamReadException("expected a JSON object");
        }
        JsonNode stated = object.remove(VERSION_KEY);
        if (stated != null && (!stated.isIntegralNumber() || !stated.canConvertToLong() || stated.longValue() < 1)) {
            throw new StreamReadException(VERSION_KEY + " is not a positive integer");
        }
        long found = stated == null ? 1 : stated.longValue();
        if (found > version()) {
            throw new FormatException(newer(found, version()));
        }
        if (found == 1) {
            amendment.accept(object);
        }
        migrations.stream().skip(found - 1).forEach(migration -> migration.accept(object));
        try {
            return convert(MAPPER.reader()
                    .with(DeserializationFeature.USE_LONG_FOR_INTS)
                    .treeToValue(object, type));
        } catch (UnrecognizedPropertyException e) {
            throw unknownKey(key(e), found);
        } catch (MismatchedInputException e) {
            if (e.getOriginalMessage().startsWith("Missing required")) {
                throw new FormatException("lacks the key " + quoted(key(e)) + ", which format version " + found
                        + " requires; restore the file");
            }
            throw e;
        }
    }

    private T convert(Object record) {
        try {
            return fromRecord.apply(record);
        } catch (RuntimeException e) {
            String problem = e instanceof JacksonException binding ? binding.getOriginalMessage() : e.getMessage();
            throw new FormatException("has an invalid value (" + Texts.blankControls(String.valueOf(problem))
                    + "); restore the file, or upgrade Schism");
        }
    }

    /** Returns the name of an enum's constant in lower case, as most files have it. */
    public static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the constant that has a stored name, in which a dash may stand for an underscore.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static <E extends Enum<E>> E constant(Class<E> type, String name) {
        return Enum.valueOf(type, name.replace('-', '_').toUpperCase(Locale.ROOT));
    }

    /** Like {@link #constant}, for a name that only another version may know. */
    public static <E extends Enum<E>> Optional<E> knownConstant(Class<E> type, String name) {
        try {
            return Optional.of(constant(type, name));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /** Returns the words that follow the name of a file whose version is too new. */
    public static String newer(long found, int supported) {
        return "has format version " + found + ", but this Schism reads only up to version " + supported
                + "; upgrade Schism";
    }

    static FormatException unknownKey(String key, long version) {
        return new FormatException("has the key " + quoted(key) + ", which format version " + version
                + " does not have; restore the file, or upgrade Schism");
    }

    private static String quoted(String key) {
        return '"' + Texts.blankControls(key) + '"';
    }

    private static String key(DatabindException failure) {
        return failure.getPath().stream()
                .map(JacksonException.Reference::getPropertyName)
                .filter(name -> name != null)
                .collect(Collectors.joining("."));
    }

    private static final class RequiredUnlessOmitted extends JacksonAnnotationIntrospector {
        @Override
        public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
            return !member.hasAnnotation(JsonInclude.class);
        }

        @Override
        public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
            return member.getRawType().isPrimitive() && !member.hasAnnotation(JsonInclude.class)
                    ? JsonSetter.Value.forValueNulls(Nulls.FAIL)
                    : super.findSetterInfo(config, member);
        }
    }
}
