package io.schism.api.spi.system;

import io.schism.base.spi.secret.Secrets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Recognizes the settings of any system without which a cluster is a different one, or cannot start: names, addresses,
 * directories, TLS and authentication.
 */
public final class StructuralSettings {
    private static final Pattern SECURITY = Pattern.compile(
            "\\b(m?tls|ssl|ciphers?|sasl|jaas|certs?|acls?|security|auth(enticat\\w+|oriz\\w+)?|passw\\w+|secrets?|credentials?)\\b");

    private static final Pattern IDENTITY = Pattern.compile(
            "\\b(id|name|host|port|url|addr|address|addresse|dir|directory|path|file|user|token|role|listener|peer|prefix)s?$");

    /** Matches a path, a URL, a host with a port, or an IP address. */
    private static final Pattern PLACE = Pattern.compile("[/\\\\]|:\\d|\\d+(\\.\\d+){3}");

    private StructuralSettings() {}

    /** Returns whether a flag, a variable or a key is one of them, or holds a secret. */
    public static boolean include(String name, String value) {
        String words = words(name);
        // A value that is made of flags has the names that matter.
        return SECURITY.matcher(value.startsWith("-") ? words + " " + words(value) : words)
                        .find()
                || IDENTITY.matcher(words).find()
                || namesPlace(value)
                || Secrets.variablesIn(Secrets.mask(value)).findAny().isPresent();
    }

    private static String words(String name) {
        return name.replaceAll("([a-z])([A-Z])", "$1 $2")
                .toLowerCase(Locale.ROOT)
                .replace('_', ' ');
    }

    /** Returns whether a value leads to a file or a host. */
    public static boolean namesPlace(String value) {
        return PLACE.matcher(value).find();
    }
}
