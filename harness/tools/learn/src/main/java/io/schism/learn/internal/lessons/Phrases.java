package io.schism.learn.internal.lessons;

import io.schism.checkers.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The translated messages of the lessons (questions, choices and explanations) in one language, loaded from
 * {@code general.LANGUAGE.txt} and the {@linkplain LessonFile lesson}. Each entry of the former is a {@code [key]} line
 * followed by the message, with blank lines between paragraphs. {@code {0}} is the placeholder for the first argument.
 * Immutable.
 */
public final class Phrases {
    /** The ISO codes of the supported languages. The first is the default. */
    public static final List<String> LANGUAGES = List.of("en", "zh");

    private static final Pattern KEY = Pattern.compile("(?m)^\\[([a-z0-9.-]+)]$");
    private static final Pattern ARGUMENT = Pattern.compile("\\{(\\d)}");

    private final String language;
    private final Map<String, String> texts;

    /**
     * A message key and its arguments, not yet translated.
     *
     * @param arguments numbers, names, times or nested phrases
     */
    public record Phrase(String key, List<Object> arguments) {
        public Phrase {
            arguments = List.copyOf(arguments);
        }

        static Phrase of(String key, Object... arguments) {
            return new Phrase(key, List.of(arguments));
        }
    }

    private Phrases(String language, Map<String, String> texts) {
        this.language = language;
        this.texts = texts;
    }

    /** Returns the messages shared by all lessons in the given language. */
    public static Phrases in(String language) {
        return new Phrases(language, read(language));
    }

    /** Returns a copy that also contains the messages of the given lesson. */
    public Phrases of(Lesson lesson) {
        Map<String, String> mergedTexts = new LinkedHashMap<>(texts);
        for (String known : List.of(LANGUAGES.get(0), language)) {
            mergedTexts.putAll(lesson.texts().getOrDefault(known, Map.of()));
        }
        return new Phrases(language, mergedTexts);
    }

    /** Returns the ISO code of the language. */
    public String language() {
        return language;
    }

    private static Map<String, String> read(String language) {
        String file = "general." + language + ".txt";
        try (InputStream source = Phrases.class.getResourceAsStream(file)) {
            if (source == null) {
                throw new UsageException(
                        "lesson text " + file + " not found; the supported languages are " + LANGUAGES);
            }
            String text = new String(source.readAllBytes(), StandardCharsets.UTF_8);
            Map<String, String> texts = new LinkedHashMap<>();
            Matcher key = KEY.matcher(text);
            for (boolean more = key.find(); more; ) {
                String title = key.group(1);
                int from = key.end();
                more = key.find();
                texts.put(
                        title,
                        text.substring(from, more ? key.start() : text.length()).strip());
            }
            return texts;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the keys of all loaded messages. */
    Set<String> keys() {
        return Set.copyOf(texts.keySet());
    }

    /** Returns the message for a key with its placeholders unexpanded, or an empty string if the key is unknown. */
    String raw(String key) {
        return texts.getOrDefault(key, "");
    }

    /** Returns whether a message exists for the key. */
    public boolean has(String key) {
        return texts.containsKey(key);
    }

    /**
     * Returns the message for a key with its placeholders replaced by the arguments.
     *
     * @throws UsageException if the key is unknown
     */
    public String format(String key, Object... arguments) {
        return format(Phrase.of(key, arguments));
    }

    /** Returns the translated message of a phrase with its placeholders replaced. */
    public String format(Phrase phrase) {
        String text = texts.get(phrase.key);
        if (text == null) {
            throw new UsageException("missing lesson text [" + phrase.key + "] for language " + language);
        }
        return phrase.arguments.isEmpty()
                ? text
                : ARGUMENT.matcher(text).replaceAll(placeholder -> {
                    Object argument = phrase.arguments.get(Integer.parseInt(placeholder.group(1)));
                    return Matcher.quoteReplacement(
                            argument instanceof Phrase inner ? format(inner) : argument.toString());
                });
    }
}
