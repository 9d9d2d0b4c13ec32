package io.schism.base.spi.json;

import io.schism.base.spi.text.InputLimit;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.core.JsonGenerator;
import shaded.schism.tools.jackson.core.JsonParser;
import shaded.schism.tools.jackson.core.ObjectReadContext;
import shaded.schism.tools.jackson.core.ObjectWriteContext;
import shaded.schism.tools.jackson.core.StreamReadConstraints;
import shaded.schism.tools.jackson.core.StreamWriteConstraints;
import shaded.schism.tools.jackson.core.json.JsonFactory;
import shaded.schism.tools.jackson.core.json.JsonFactoryBuilder;
import shaded.schism.tools.jackson.core.json.JsonWriteFeature;

/**
 * Creates parsers and generators, which start much faster than a mapper. Thread-safe.
 *
 * <p>Their exceptions are unchecked. A failure of the stream is a {@code JacksonIOException}, so catch that before the
 * {@code JacksonException} that stands for malformed text.
 */
public final class JsonStreams {
    /** Schism's own files wrap values that are nested as deeply as its input may be. */
    private static final int OWN_NESTING = 2 * InputLimit.NESTING.value();

    private static final JsonFactory FACTORY = factory()
            .streamReadConstraints(new JsonLimits())
            .rootValueSeparator((String) null)
            .build();

    private JsonStreams() {}

    /** Starts a factory for the JSON that Schism writes and reads back. */
    public static JsonFactoryBuilder factory() {
        return JsonFactory.builder()
                // Only an escape can hold half a surrogate pair.
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(OWN_NESTING)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(OWN_NESTING)
                        .build());
    }

    /** Returns what is wrong with malformed text, without the positions that the parser's message appends. */
    public static String problem(JacksonException failure) {
        return String.valueOf(failure.getOriginalMessage()).replaceFirst(" \\([\\w ]+ at \\[Source: .*]\\)", "");
    }

    /** Returns a parser that enforces {@link JsonLimits}. */
    public static JsonParser parser(String text) {
        return FACTORY.createParser(ObjectReadContext.empty(), text);
    }

    /** Returns a parser that enforces {@link JsonLimits}, and closes the stream when it is closed. */
    public static JsonParser parser(InputStream in) {
        return FACTORY.createParser(ObjectReadContext.empty(), in);
    }

    /** Returns a generator of UTF-8 that puts nothing between values, and closes the stream when it is closed. */
    public static JsonGenerator generator(OutputStream out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }

    /** Returns a generator that puts nothing between values, and closes the writer when it is closed. */
    public static JsonGenerator generator(Writer out) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }
}
