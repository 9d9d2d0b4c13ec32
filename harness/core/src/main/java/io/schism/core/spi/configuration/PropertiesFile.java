package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.PropertiesImport;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.spi.text.InputLimit;
import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a file as a server does that loads it into {@link Properties}. Stateless. */
public final class PropertiesFile {
    /** Any text loads as properties. Nested YAML and a script may hold those of several servers, or only some. */
    private static final Pattern ENCLOSING = Pattern.compile(
            "(?m)\\A#!/|^[^#!\\r\\n]*<<-? ?['\"]?[A-Z]|^( *+)[\\w.-]++: *+(?:[|>][-+]?)? *+\\R\\1 ++[^\\s#!]");

    /** The rest of a value whose backslash is missing becomes a key, and may be a part of a private key or a password. */
    private static final Pattern NAME =
            Pattern.compile("(?=.*\\.)[^\"'+/]{1,200}|[a-z][a-z0-9_-]{0,40}|[A-Z][A-Z0-9_]{0,60}");

    private static final Pattern STATEMENT = Pattern.compile("(?m)^[ \\t]*+(?:\\{[{%]|<%)");

    private static final Pattern FIRST_LINE_HAS_KEY = Pattern.compile("[ \\t]*+[^\\s#!]");

    private PropertiesFile() {}

    /** Returns the system whose server the text configures, among those that implement {@link PropertiesImport}. */
    public static Optional<DatabaseProvider> systemOf(String text, Collection<DatabaseProvider> systems) {
        if (ENCLOSING.matcher(text).find()) {
            return Optional.empty();
        }
        Map<String, String> properties = new LinkedHashMap<>();
        try {
            load(text, properties::put);
        } catch (UsageException malformed) {
            // The keys before the error still tell whose reader should report it.
        }
        return systems.stream()
                .filter(system -> system instanceof PropertiesImport own && own.recognizes(properties.keySet()))
                .findFirst();
    }

    /**
     * Returns the server that a file of the system configures.
     *
     * @throws UsageException if it is malformed, or no node's; the message continues a sentence about the file
     */
    static Deployed read(Path file, String text, PropertiesImport system) {
        ConfigurationParser.require(InputLimit.CONFIGURATION_LENGTH, text.length());
        if (STATEMENT.matcher(text).find()) {
            throw new UsageException("is a template that may add or omit properties; pass the file that it renders");
        }
        requireNoByteOrderMark(file, text);
        Map<String, String> properties = new LinkedHashMap<>();
        load(text, (key, value) -> properties.put(NAME.matcher(key).matches() ? key : "a malformed line", value));
        ConfigurationParser.require(InputLimit.CONFIGURATION_KEYS, properties.size());
        List<Assignment> keys = properties.entrySet().stream()
                .map(key -> new Section.Entry(key.getKey(), key.getValue().trim(), Syntax.KEY))
                .map(entry -> new Assignment(entry.key(), entry.value(), entry.syntax(), entry.isResolved()))
                .toList();
        return new Deployed(
                List.of(new Server(keys, Reader.SERVER, Optional.empty())),
                List.of(DeployedContainer.UNKNOWN),
                Optional.empty(),
                Optional.empty(),
                system.voters(keys),
                List.of(),
                new KeyAccount(),
                List.of(file));
    }

    /** The text lacks the mark, but a server takes it for a part of the first key, and so ignores that property. */
    private static void requireNoByteOrderMark(Path file, String text) {
        if (!Files.isRegularFile(file) || !FIRST_LINE_HAS_KEY.matcher(text).lookingAt()) {
            return;
        }
        try (InputStream bytes = Files.newInputStream(file)) {
            if (new String(bytes.readNBytes(3), StandardCharsets.UTF_8).equals("\uFEFF")) {
                throw new UsageException("starts with a byte order mark, so the server ignores its first property;"
                        + " save it without one, here and on the server");
            }
        } catch (IOException e) {
            throw new UsageException("cannot be read (" + e + "); check the path", e);
        }
    }

    /**
     * Passes on each key and its value in order, with the repetitions that {@link Properties} would forget.
     *
     * @throws UsageException if the text is malformed; the message continues a sentence about the file
     */
    static void load(String text, BiConsumer<String, String> each) {
        Properties forwarding = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                each.accept(key.toString(), value.toString());
                return null;
            }
        };
        try {
            forwarding.load(new StringReader(text));
        } catch (UsageException e) {
            throw e;
        } catch (IllegalArgumentException | IOException e) {
            throw new UsageException("has a malformed \\u escape; write each backslash of a value twice", e);
        }
    }
}
