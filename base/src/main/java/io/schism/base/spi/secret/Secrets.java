package io.schism.base.spi.secret;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The secrets of this process. Thread-safe.
 *
 * <ol>
 *   <li>Input is {@linkplain #seal sealed}: a reference such as <code>${SCHISM_SECRET_PASSWORD}</code> takes the place
 *       of each secret, so the rest of Schism can store, print and compare it.
 *   <li>The value is {@linkplain #reveal revealed} to the system under test only. It comes from the input of this
 *       process, or from the environment variable that the reference names.
 *   <li>Output is {@linkplain #mask masked}, because nodes, clients and adapters echo what they were given.
 * </ol>
 *
 * The state is global, like the environment that it extends, because no writer may be left out.
 */
public final class Secrets {
    /** A stored run may come from anyone, so it can name no other variable. */
    private static final String PREFIX = "SCHISM_SECRET_";

    private static final Pattern REFERENCE = Pattern.compile("\\$\\{(" + PREFIX + "\\w+)}");
    private static final Pattern REFERENCE_START = Pattern.compile("\\$\\{\\w*$");
    private static final int MAX_REFERENCE_LENGTH = 128;

    private static final String ANONYMOUS = "***";
    private static final int MAX_ORIGINALS = 1000;

    /** The options of Schism whose values may have a secret. */
    private static final Set<String> OPTIONS = Set.of("--set", "--set-both", "--client", "--arg", "--password");

    private static final SecretRule RULE = new SecretRule();
    private static final ProgramArguments ARGUMENTS = new ProgramArguments();

    /** The longest value comes first, because it may contain another. Replaced as a whole, under the class's lock. */
    private static volatile List<Secret> known = List.of();

    /** The places of secrets whose values are not known. */
    private static final Map<String, Pattern> PLACES = new ConcurrentHashMap<>();

    /** @param given false if it is only {@linkplain #watch watched} */
    private record Secret(String variable, EchoPattern echo, boolean given) {}

    static {
        new TreeMap<>(System.getenv()).forEach((variable, value) -> {
            if (variable.startsWith(ProgramArguments.PREFIX) && !value.isEmpty()) {
                ARGUMENTS.add(variable, value);
            } else if (variable.startsWith(PREFIX) && !value.isEmpty()) {
                add(variable, value, true);
            }
        });
    }

    private Secrets() {}

    /** Makes settings secret whose names do not say so. */
    public static void mark(Collection<String> names) {
        names.forEach(RULE::mark);
    }

    /** Masks the first group of every match with asterisks, for secrets that are too many to know. Idempotent. */
    public static void hideMatches(Pattern place) {
        PLACES.put(place.pattern(), place);
    }

    /** Hides what {@link #hideMatches} names in a line of a log. Once cut or quoted, the line may match nothing. */
    public static String hidePlaces(String line) {
        return replacePlaces(line, hidden -> ANONYMOUS);
    }

    private static String blankPlaces(String text) {
        return replacePlaces(text, Secrets::asterisks);
    }

    private static String replacePlaces(String text, UnaryOperator<String> replacement) {
        String replaced = text;
        for (Pattern place : PLACES.values()) {
            replaced = Credentials.replaceGroup(place, replaced, replacement);
        }
        return replaced;
    }

    private static String asterisks(String hidden) {
        return "*".repeat(hidden.length());
    }

    /** Returns the value of a setting with a reference in place of each secret, and remembers those. Idempotent. */
    public static String seal(String name, String value) {
        StringBuilder sealed = new StringBuilder();
        int copied = 0;
        for (SecretRule.Span span : RULE.find(name, value)) {
            String secret = value.substring(span.start(), span.end());
            sealed.append(value, copied, span.start()).append(remember(variableFor(name, span), secret, true));
            copied = span.end();
        }
        return sealRepetitions(sealed.append(value, copied, value.length()).toString());
    }

    /**
     * Like {@link #seal(String, String)}, for what the user gives rather than what was stored. Of a client program, it
     * keeps only the name, and a reference with a digest of the arguments.
     */
    public static String sealGiven(String name, String value) {
        String sealed = seal(name, value);
        return SecretRule.holdsProgram(name) ? ARGUMENTS.seal(sealed) : sealed;
    }

    /** Seals the known secrets in a text. An escaped form is a secret of its own, so that it is revealed as written. */
    private static String sealRepetitions(String text) {
        String sealed = text;
        for (Secret secret : known) {
            sealed = secret.echo().replaceIn(sealed, echo -> remember(secret.variable(), echo, true));
        }
        return sealed;
    }

    /** {@linkplain #seal(String, String) Seals} each setting, in order. */
    public static Map<String, String> seal(Map<String, String> settings) {
        Map<String, String> sealed = new LinkedHashMap<>(settings);
        sealed.replaceAll(Secrets::seal);
        sealed.replaceAll((name, value) -> sealRepetitions(value)); // of a later setting's secret
        return sealed;
    }

    /** Seals the arguments of a program, in which an option and its secret may be separate elements. */
    public static List<String> sealArguments(List<String> arguments) {
        List<String> sealed = new ArrayList<>();
        String option = "";
        for (String argument : arguments) {
            sealed.add(seal(argument.startsWith("-") ? "" : option, argument));
            option = argument.matches("--?[\\w.-]+") ? argument.replaceFirst("--?", "") : "";
        }
        return List.copyOf(sealed);
    }

    /** Seals the settings, and the arguments of programs, in a command line of Schism. */
    public static List<String> sealCommand(List<String> command) {
        List<String> sealed = new ArrayList<>(command);
        List<String> nodeArguments = new ArrayList<>();
        for (int i = 0; i < command.size(); i++) {
            String option = command.get(i).split("=", 2)[0];
            if (!OPTIONS.contains(option)) {
                continue;
            }
            String head = command.get(i).equals(option) ? "" : option + "=";
            if (head.isEmpty() && ++i == command.size()) {
                break;
            }
            String value = command.get(i).substring(head.length());
            if (option.equals("--arg")) {
                nodeArguments.add(value);
                sealed.set(i, head + sealArguments(nodeArguments).get(nodeArguments.size() - 1));
            } else if (!option.startsWith("--set")) {
                sealed.set(i, head + sealGiven(option.substring(2), value));
            } else if (value.contains("=")) {
                String[] setting = value.split("=", 2);
                sealed.set(i, head + setting[0] + "=" + sealGiven(setting[0], setting[1]));
            }
        }
        return List.copyOf(sealed);
    }

    /**
     * Remembers the secrets among variables that Schism does not store, so that their echoes are masked. No reference
     * reveals them, because a stored run could name them.
     */
    public static void watch(Map<String, String> variables) {
        Map<String, String> others = new TreeMap<>(variables);
        others.keySet().removeIf(name -> name.startsWith(PREFIX) || name.equals("PWD")); // the working directory
        others.forEach((name, value) -> RULE.find(name, value)
                .forEach(span -> remember(variableFor(name, span), value.substring(span.start(), span.end()), false)));
    }

    /** Returns whether a setting is secret as a whole, and sealed. */
    public static boolean isSealed(String name, String value) {
        return isReference(value) && RULE.isSecret(name, value);
    }

    /** Returns a text with the value in place of each reference, as far as the values are known. */
    public static String reveal(String text) {
        return REFERENCE
                .matcher(ARGUMENTS.reveal(text))
                .replaceAll(match -> Matcher.quoteReplacement(values().getOrDefault(match.group(1), match.group())));
    }

    /** Returns a line that names the first secret of these settings whose value is unknown, and how to give it. */
    public static Optional<String> missing(Map<String, String> settings) {
        return settings.entrySet().stream()
                .flatMap(setting -> variablesIn(setting.getValue())
                        .filter(variable -> !values().containsKey(variable))
                        .map(variable -> variable.startsWith(ProgramArguments.PREFIX)
                                ? "Schism does not store the arguments of a program; give them again with --client '"
                                        + setting.getValue().replace(reference(variable), "ARGUMENTS")
                                        + "', or as client in the test file or the matrix"
                                : "the setting " + setting.getKey() + " needs a secret, which Schism does not"
                                        + " store; put it in the environment variable " + variable))
                .findFirst();
    }

    /** Returns the environment variables that the references in a text name. */
    public static Stream<String> variablesIn(String text) {
        return Stream.of(text, ARGUMENTS.reveal(text))
                .flatMap(form -> REFERENCE.matcher(form).results())
                .map(match -> match.group(1))
                .distinct();
    }

    /** Returns the values that references reveal, by their variables. */
    public static Map<String, String> values() {
        return byVariable(known.stream().filter(Secret::given));
    }

    /** Returns the environment variables with which a child process of Schism can undo {@link #mask}. */
    public static Map<String, String> forChild() {
        return byVariable(known.stream());
    }

    private static Map<String, String> byVariable(Stream<Secret> secrets) {
        Map<String, String> values = new TreeMap<>(ARGUMENTS.byVariable());
        secrets.forEach(secret -> values.put(secret.variable(), secret.echo().value()));
        return values;
    }

    /** Returns whether there is anything to mask. */
    public static boolean exist() {
        return !known.isEmpty() || !PLACES.isEmpty();
    }

    /** Returns a text with a reference in place of each echo of a secret. Texts that differ remain different. */
    public static String mask(String text) {
        if (known.isEmpty() && PLACES.isEmpty()) {
            return text;
        }
        String masked = blankPlaces(text);
        for (Secret secret : known) {
            masked = secret.echo().replaceIn(masked, echo -> reference(secret.variable()));
        }
        return masked;
    }

    /** Like {@link #mask}, for a message. It also hides the password of any URL, and an {@code Authorization} header. */
    public static String maskMessage(String message) {
        return Credentials.replaceAll(mask(message), credential -> ANONYMOUS);
    }

    /** Like {@link #mask}, for the console. It also hides the password of any URL, and leaves JSON well-formed. */
    public static String maskOutput(String text) {
        return Credentials.replaceInUrls(mask(text), password -> ANONYMOUS);
    }

    /** Like {@link #maskMessage}, for what a client program reports. It also hides that program's arguments. */
    public static String maskProgramMessage(String message) {
        String masked = maskMessage(message);
        for (String word : ARGUMENTS.words()) {
            masked = masked.replace(word, ANONYMOUS);
        }
        return masked;
    }

    /** Returns a text of the same length, with asterisks in place of each echo of a secret. */
    public static String blank(String text) {
        String blanked = blankPlaces(text);
        for (Secret secret : known) {
            blanked = secret.echo().replaceIn(blanked, Secrets::asterisks);
        }
        return blanked;
    }

    /**
     * Like {@link #blank}, for free text such as a log. That can also do without a secret that is a plain word, the
     * password of any URL, and an {@code Authorization} header.
     */
    public static String blankProse(String text) {
        String blanked = Credentials.replaceAll(blank(text), Secrets::asterisks);
        for (Secret secret : known) {
            blanked = secret.echo().blankWordIn(blanked);
        }
        return blanked;
    }

    /** Hides a value that this class does not know in a server's message, even if it is an ordinary word. */
    public static String hide(String value, String message) {
        return new EchoPattern(value)
                .replaceIn(message, echo -> ANONYMOUS)
                .replaceAll("(?<!\\p{Alnum})" + Pattern.quote(value) + "(?!\\p{Alnum})", ANONYMOUS);
    }

    /** Returns a name that depends neither on the secrets in it, nor on the variables that hold them. */
    public static String anonymize(String name) {
        return withoutReferences(ProgramArguments.label(mask(name)));
    }

    static String withoutReferences(String text) {
        return REFERENCE.matcher(text).replaceAll(ANONYMOUS);
    }

    /** Returns what else a name from {@link #anonymize} may stand for, given the secrets and programs of this process. */
    public static List<String> originals(String anonymous) {
        String spelledOut = ARGUMENTS.spelledOut(anonymous);
        if (!spelledOut.contains(ANONYMOUS)) {
            return spelledOut.equals(anonymous) ? List.of() : List.of(spelledOut);
        }
        String[] parts = spelledOut.split(Pattern.quote(ANONYMOUS), -1);
        Set<String> values = new TreeSet<>(values().values());
        Stream<String> names = Stream.of(parts[0]);
        for (String part : List.of(parts).subList(1, parts.length)) {
            names = names.flatMap(start -> values.stream().map(value -> start + value + part));
        }
        return Stream.concat(Stream.of(spelledOut), names.limit(MAX_ORIGINALS))
                .filter(name -> !name.equals(anonymous))
                .distinct()
                .toList();
    }

    static boolean isReference(String text) {
        return REFERENCE.matcher(text).matches();
    }

    static boolean isInReference(String text, int index) {
        return REFERENCE_START
                .matcher(text)
                .region(Math.max(0, index - MAX_REFERENCE_LENGTH), index)
                .find();
    }

    static String reference(String variable) {
        return "${" + variable + "}";
    }

    private static String variableFor(String setting, SecretRule.Span span) {
        String label = span.name().equals(setting) || setting.isEmpty() ? span.name() : setting + "_" + span.name();
        return PREFIX + label.replaceAll("\\W+", "_").toUpperCase(Locale.ROOT);
    }

    /** Returns the variable for a value. A second value for the same variable gets a number. */
    static String variableWith(String plain, String value, Map<String, String> taken) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> number == 1 ? plain : plain + "_" + number)
                .filter(candidate -> taken.getOrDefault(candidate, value).equals(value))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the reference for a value. */
    private static synchronized String remember(String plain, String value, boolean given) {
        if (REFERENCE.matcher(value).find()) {
            return value;
        }
        Map<String, String> taken = byVariable(known.stream());
        String variable = variableWith(plain, value, taken);
        if (!(given ? values() : taken).containsKey(variable)) {
            add(variable, value, given);
        }
        return reference(variable);
    }

    private static synchronized void add(String variable, String value, boolean given) {
        known = Stream.concat(
                        known.stream().filter(secret -> !secret.variable().equals(variable)),
                        Stream.of(new Secret(variable, new EchoPattern(value), given)))
                .sorted(Comparator.comparingInt(secret -> -secret.echo().value().length()))
                .toList();
    }
}
