package io.schism.base.spi.secret;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The arguments of the user's client programs, which are private as a whole because any of them may be a password. A
 * reference with their digest takes their place. Unlike a secret, they are not masked wherever they occur, because they
 * may be words of a history or a verdict. Thread-safe.
 */
final class ProgramArguments {
    /** Starts the name of each variable that holds arguments. */
    static final String PREFIX = "SCHISM_SECRET_ARGUMENTS_";

    private static final int DIGITS = 8;
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{" + PREFIX + "(\\p{XDigit}+)(?:_\\d+)?}");

    /** The name of a program, which includes the script after an interpreter, and its arguments. */
    private static final Pattern COMMAND = Pattern.compile(
            "\\s*+(\\S++(?:(?: -jar| run)? [\\w./][\\w./-]*\\.(?:py|[cm]?js|ts|rb|pl|php|sh|go|java|jar)(?!\\S))?+)\\s(.*\\S.*)",
            Pattern.DOTALL);

    /** The name of an option, and a word that is too short to tell from ordinary text. */
    private static final Pattern HARMLESS = Pattern.compile("--[a-z-]+|.{0,5}");

    /** The arguments by their variables. They have references in place of the secrets that are recognized. */
    private final Map<String, String> known = new ConcurrentSkipListMap<>();

    private volatile List<String> words = List.of();

    synchronized void add(String variable, String arguments) {
        known.put(variable, arguments);
        words = splitIntoWords();
    }

    Map<String, String> byVariable() {
        return Map.copyOf(known);
    }

    /** Returns a command, whose recognized secrets are sealed, with a reference in place of its arguments. */
    synchronized String seal(String command) {
        Matcher parts = COMMAND.matcher(command);
        if (!parts.matches() || Secrets.isReference(parts.group(2)) || new File(command).isFile()) {
            return command;
        }
        String arguments = parts.group(2);
        String variable = Secrets.variableWith(PREFIX + digest(arguments).toUpperCase(Locale.ROOT), arguments, known);
        add(variable, arguments);
        return parts.group(1) + " " + Secrets.reference(variable);
    }

    /** Leaves out the secrets that are recognized, so that the digest neither betrays them nor changes with them. */
    private static String digest(String arguments) {
        byte[] text = Secrets.withoutReferences(arguments).getBytes(StandardCharsets.UTF_8);
        return UUID.nameUUIDFromBytes(text).toString().substring(0, DIGITS);
    }

    /** Returns a text with the arguments in place of each reference to them, as far as they are known. */
    String reveal(String text) {
        String revealed = text;
        for (Map.Entry<String, String> arguments : known.entrySet()) {
            revealed = revealed.replace(Secrets.reference(arguments.getKey()), arguments.getValue());
        }
        return revealed;
    }

    /** Returns a name with the digest in place of each reference to arguments. */
    static String label(String name) {
        return REFERENCE.matcher(name).replaceAll(match -> "[" + match.group(1).toLowerCase(Locale.ROOT) + "]");
    }

    /** Undoes {@link #label} as far as the arguments are known, but leaves their secrets anonymous. */
    String spelledOut(String name) {
        String spelled = name;
        for (Map.Entry<String, String> arguments : known.entrySet()) {
            spelled = spelled.replace(
                    label(Secrets.reference(arguments.getKey())),
                    Secrets.anonymize(arguments.getValue()).replace('\n', ' '));
        }
        return spelled;
    }

    /** Returns the words with which a program may echo its arguments, longest first. */
    List<String> words() {
        return words;
    }

    /** Takes each argument without the option that it starts with, and the parts of one such as a login or JSON. */
    private List<String> splitIntoWords() {
        return known.values().stream()
                .flatMap(arguments -> Stream.of(arguments.split("\\s+")))
                .filter(word -> !new File(word).exists())
                .map(Secrets::withoutReferences)
                .flatMap(word -> Stream.concat(
                        Stream.of(word.replaceFirst("^--[\\w.-]+=", ""), word.replaceFirst("^-\\w(?!.*=)|^--.*", "")),
                        Stream.of(word.split("[=:,;/@&'\"{}\\[\\]]")).skip(1)))
                .filter(word -> !HARMLESS.matcher(word).matches())
                .distinct()
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }
}
