package io.schism.base.spi.secret;

import io.schism.base.spi.cache.BoundedCache;
import java.io.File;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which parts of a setting, a command line or a URL are secret, by the names that precede them. Thread-safe. */
final class SecretRule {
    /** Matches the end of a name that announces a secret, such as {@code db.password} or {@code API_KEY}. */
    static final String NAME = "(?:password|passwd|passphrase|secret|token|credentials?|authorization"
            + "|(?<![a-z])(?:(?:require|key|store)?pass|pwd|(?:master)?auth)"
            + "|(?:api|access|account|auth|encryption|license|master|private|secret|shared|signing)[-_.]?key)";

    /** Names that end like a secret: etcd's name of a cluster, and the tokens that locks hand out. */
    private static final Pattern SECRET_NAME = Pattern.compile("(?!.*(?:cluster|fencing).?token$).*" + NAME);

    /** Whether a name matches {@link #SECRET_NAME}. Every test asks about all variables and settings again. */
    private static final BoundedCache<String, Boolean> SECRET_NAMES = new BoundedCache<>();

    /** Values that select a mechanism, as in {@code auth=on} or etcd's {@code --auth-token=jwt,ttl=5m}. */
    private static final Pattern MODE = Pattern.compile(
            "(?i)|[01]|on|off|true|false|yes|no|none|null|(en|dis)abled|required|optional|simple|basic|bearer|jwt(,.*)?");

    /** Further values of a name that ends in {@code auth}: a mechanism, or the address that {@code -a} often takes. */
    private static final Pattern MECHANISM_OR_ADDRESS = Pattern.compile(
            "(?i)password|token|m?tls|cert|plain|trust|md5|scram[\\w-]*|sasl|digest|kerberos|ldap|oauth2?|oidc|anonymous"
                    + "|(localhost|\\d+(\\.\\d+){3}|\\[[\\p{XDigit}:]+])(:\\d+)?|[\\w-]+\\.[\\w.-]+:\\d+|\\w+://.*");

    private static final Pattern ANY_PATH = Pattern.compile("(\\.\\.?)?/.+");

    /** Paths that need not exist here, such as those in a container. A secret in Base64 may start with a slash too. */
    private static final Pattern TYPICAL_PATH = Pattern.compile("/run/secrets/[\\w./-]+"
            + "|(~|\\.\\.?)?/[\\w./-]+\\.[a-z]\\w{1,3}|[\\w./-]+\\.(pem|key|jks|p12|pfx|json|keytab)");

    /** Matches {@code name=}, and an option that a separate argument follows. */
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?<![\\w.-])(?:-{0,2}([A-Za-z][\\w.-]*+)=|--?([A-Za-z][\\w.-]*+)\\s++(?!-))");

    /** Each has the secret as its group. The second is the address of a Go driver, the last an HTTP header. */
    private static final List<Pattern> UNNAMED = List.of(
            Pattern.compile("://[^\\s/:@\\[]*:(?!\\d+[/,?])((?:(?!://)\\S)+)@"),
            Pattern.compile("(?<![^\\s='\"])[\\w.-]+:(?!//)(\\S+)@(?:tcp|unix)\\("),
            Pattern.compile("://([\\w.~%-]{20,})@"),
            Pattern.compile("(?i)\\bauthorization: ?(?:bearer|basic) ([^\\s'\"]+)"));

    /** The settings that hold the command of a client program, whose {@code -a} is a password, as for redis-cli. */
    private static final Set<String> CLIENTS = Set.of("client", "program");

    private static final Set<String> LOGINS = Set.of("u", "user", "username", "etcdctl_user");

    private final Set<String> marked = ConcurrentHashMap.newKeySet();

    /** A secret, from {@code start} up to {@code end} in a text, and the name that announces it. */
    record Span(String name, int start, int end) {}

    /** Returns whether a setting holds the command of a client program. */
    static boolean holdsProgram(String name) {
        return CLIENTS.contains(name);
    }

    /** Makes the values of a name secret, whatever they are. */
    void mark(String name) {
        marked.add(name);
    }

    /** Returns whether a name announces that this whole value is secret. */
    boolean isSecret(String name, String value) {
        if (marked.contains(name)) {
            return !value.isEmpty();
        }
        return SECRET_NAMES.computeIfAbsent(
                        name, any -> SECRET_NAME.matcher(words(any)).matches())
                && !MODE.matcher(value).matches()
                && !(words(name).endsWith("auth")
                        && MECHANISM_OR_ADDRESS.matcher(value).matches())
                && !isPath(value);
    }

    private static String words(String name) {
        return name.replaceAll("([a-z])([A-Z])", "$1-$2").toLowerCase(Locale.ROOT);
    }

    private static boolean isPath(String value) {
        return TYPICAL_PATH.matcher(value).matches() || (ANY_PATH.matcher(value).matches() && new File(value).exists());
    }

    /** Returns the secrets in the value of a setting or a variable. They are in order, and do not overlap. */
    List<Span> find(String name, String value) {
        if (isSecret(name, value)) {
            return List.of(new Span(name, 0, value.length()));
        }
        List<Span> found = new ArrayList<>();
        password(name, value, 0, value.length()).ifPresent(found::add);
        for (Matcher assignment = ASSIGNMENT.matcher(value); assignment.find(); ) {
            assigned(assignment, value, holdsProgram(name)).ifPresent(found::add);
        }
        UNNAMED.stream()
                .flatMap(pattern -> pattern.matcher(value).results())
                .forEach(match -> found.add(new Span("password", match.start(1), match.end(1))));
        found.sort(Comparator.comparingInt(Span::start));
        List<Span> disjoint = new ArrayList<>();
        int covered = 0;
        for (Span span : found) {
            if (span.end() > covered) {
                disjoint.add(new Span(span.name(), Math.max(covered, span.start()), span.end()));
                covered = span.end();
            }
        }
        return disjoint;
    }

    private Optional<Span> assigned(Matcher assignment, String text, boolean ofClient) {
        String written = assignment.group(assignment.group(1) == null ? 2 : 1);
        String name = ofClient && written.equals("a") ? "auth" : written;
        int start = assignment.end();
        int end = -1;
        if (text.startsWith("'", start) || text.startsWith("\"", start)) {
            end = text.indexOf(text.charAt(start), start + 1);
        }
        if (end >= 0) {
            start++;
        } else {
            String terminators = terminators(assignment.start() == 0 ? ' ' : text.charAt(assignment.start() - 1));
            end = start;
            while (end < text.length() && terminators.indexOf(text.charAt(end)) < 0) {
                end++;
            }
        }
        return isSecret(name, text.substring(start, end))
                ? Optional.of(new Span(name, start, end))
                : password(name, text, start, end);
    }

    /** Returns what ends a value, given what precedes its name, as in a query or a connection string. */
    private static String terminators(char before) {
        return switch (before) {
            case '?', '&' -> " \t\r\n&'\"";
            case ';', ',', '\'', '"' -> " \t\r\n" + before;
            default -> " \t\r\n";
        };
    }

    /** Returns the password of {@code --user name:password}. Two numbers are the ids of a Unix user and group. */
    private static Optional<Span> password(String name, String text, int start, int end) {
        String login = text.substring(start, end);
        return LOGINS.contains(name.toLowerCase(Locale.ROOT)) && login.matches("(?!\\d+:\\d+$)[^:]*:(?!//).+")
                ? Optional.of(new Span("password", start + login.indexOf(':') + 1, end))
                : Optional.empty();
    }
}
