package io.schism.results.spi.store;

import io.schism.base.spi.json.Json;
import io.schism.base.spi.linkage.Linkage;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.Operation;
import io.schism.results.spi.format.FormatException;
import io.schism.results.spi.format.StoredFormat;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.exc.StreamReadException;
import shaded.schism.tools.jackson.core.type.TypeReference;
import shaded.schism.tools.jackson.databind.DeserializationFeature;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.ObjectMapper;
import shaded.schism.tools.jackson.databind.annotation.JsonSerialize;
import shaded.schism.tools.jackson.databind.cfg.JsonNodeFeature;
import shaded.schism.tools.jackson.databind.exc.InvalidDefinitionException;
import shaded.schism.tools.jackson.databind.node.ObjectNode;
import shaded.schism.tools.jackson.databind.util.StdConverter;

/**
 * Extends {@link Json} to what a run stores: operations, verdicts, and files whose failures are a
 * {@link RunStoreException}. Binding is lenient unless a {@link StoredFormat} is given. Thread-safe.
 */
public final class StoredJson {
    private static final ObjectMapper MAPPER = Json.mapper()
            .rebuild()
            .addMixIn(Operation.class, OperationMembers.class)
            .build();
    private static final ObjectMapper EXACT = MAPPER.rebuild()
            .disable(DeserializationFeature.USE_LONG_FOR_INTS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private StoredJson() {}

    /** Serializes a value that may contain operations on one line. */
    public static String line(@Nullable Object value) {
        return Json.write(MAPPER.writer(), value);
    }

    /** Returns any JSON value as a tree. */
    static JsonNode node(@Nullable Object value) {
        return value == null ? EXACT.nullNode() : EXACT.valueToTree(value);
    }

    /** The inverse of {@link #node}. */
    static @Nullable Object value(@Nullable JsonNode node) {
        return node == null ? null : MAPPER.convertValue(node, Object.class);
    }

    /** Returns the members of an object; none if it is missing. */
    static Map<String, Object> members(@Nullable JsonNode object) {
        return object == null || object.isNull() ? Map.of() : MAPPER.convertValue(object, new TypeReference<>() {});
    }

    /** Returns the JSON of a value as a tree. */
    public static ObjectNode tree(Object value) {
        return EXACT.valueToTree(value);
    }

    /** Parses a verdict id. An unrecognized id yields {@link Verdict#UNKNOWN}, never {@link Verdict#VALID}. */
    public static Verdict verdict(String id) {
        return Stream.of(Verdict.values())
                .filter(verdict -> verdict.id().equals(id))
                .findFirst()
                .orElse(Verdict.UNKNOWN);
    }

    interface OperationMembers {
        @JsonSerialize(converter = ProcessName.class)
        int process();
    }

    private static final class ProcessName extends StdConverter<Integer, Object> {
        @Override
        public Object convert(Integer process) {
            return process == Operation.NEMESIS ? "nemesis" : process;
        }
    }

    /**
     * Reads a file; empty if it does not exist.
     *
     * @throws RunStoreException if it is unreadable or damaged; the message names the file
     */
    public static <T> Optional<T> readFile(Path file, Class<T> type) {
        return readFile(file, parser(type));
    }

    /**
     * Reads a file of a versioned format; empty if it does not exist.
     *
     * @throws RunStoreException if it is unreadable, damaged or too new; the message names the file
     */
    public static <T> Optional<T> readFile(Path file, StoredFormat<T> format) {
        return readFile(file, format::read);
    }

    private static <T> Optional<T> readFile(Path file, Function<String, T> parser) {
        if (isMissing(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(parser.apply(Files.readString(file)));
        } catch (JacksonException | CharacterCodingException | LinkageError e) {
            throw unparsable(file, " is damaged; restore or remove it", e);
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }

    /**
     * Returns the exception for a file that cannot be parsed. It blames the file only if the parser itself works.
     *
     * @param damage follows the file's name in that case
     */
    static RunStoreException unparsable(Path file, String damage, Throwable failure) {
        if (failure instanceof FormatException refusal) {
            return new RunStoreException(file, refusal);
        }
        return new RunStoreException(
                parserFailure(failure)
                        .map(reason -> "cannot read " + file + ": " + reason)
                        .orElse(file + damage),
                failure);
    }

    /** Describes a failure among the causes of an exception that no content of a file could have avoided. */
    static Optional<String> parserFailure(Throwable failure) {
        return Linkage.explain(failure)
                .or(() -> Stream.of(failure, failure.getCause())
                        .filter(InvalidDefinitionException.class::isInstance)
                        .findFirst()
                        .map(cause -> ((InvalidDefinitionException) cause).getOriginalMessage()
                                + "; report this as a bug of Schism"));
    }

    /** Returns a parser of texts that must consist of exactly one value. */
    static <T> Function<String, T> parser(Class<T> type) {
        return text -> {
            T value = MAPPER.readerFor(type)
                    .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .readValue(text);
            if (value == null) {
                throw new StreamReadException("expected a value, found null");
            }
            return value;
        };
    }

    /**
     * Returns whether a file is known not to exist.
     *
     * @throws RunStoreException if its directory is inaccessible, or if it is not a regular file
     */
    static boolean isMissing(Path file) {
        try {
            if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
                throw new RunStoreException(file + " is not a regular file; restore or remove it");
            }
            return false;
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            throw new RunStoreException("cannot read", file, e);
        }
    }
}
