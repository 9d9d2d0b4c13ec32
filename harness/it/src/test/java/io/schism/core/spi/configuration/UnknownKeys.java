package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds a key that no program knows to a configuration, next to one of the server's keys and in the same notation. */
final class UnknownKeys {
    private static final int PER_SAMPLE = 4;

    private UnknownKeys() {}

    /** Returns some variants of a file's text, by the last part of the key that each has gained. */
    static Map<String, String> addTo(Path sample, Random random) throws IOException {
        String text = Files.readString(sample);
        List<Assignment> keys = new ArrayList<>(ServerFile.of(sample, Optional.empty(), Plugins.installed())
                .first()
                .keys());
        Collections.shuffle(keys, random);
        Map<String, String> variants = new LinkedHashMap<>();
        for (Assignment key : keys) {
            // A file of properties spells out the whole name, and others nest it.
            boolean nested = key.syntax() == Syntax.KEY && !text.contains(key.name() + "=");
            String known = nested ? key.name().replaceFirst(".*\\.", "") : key.name();
            String unknown = like(known, "odd" + random.nextInt(1_000_000));
            if (variants.size() < PER_SAMPLE) {
                beside(known, unknown, text)
                        .ifPresent(variant -> variants.put(unknown.replaceFirst(".*\\.", ""), variant));
            }
        }
        if (variants.isEmpty()) {
            variants.put("etcd-odd", text + "\netcd-odd: 1\n");
        }
        return variants;
    }

    private static String like(String known, String word) {
        if (known.matches("(?i)etcd_.*")) {
            return known.startsWith("E") ? "ETCD_" + word.toUpperCase(Locale.ROOT) : "etcd_" + word;
        }
        if (known.contains(".")) {
            return "an." + word;
        }
        return known.contains("-") ? "an-" + word : Character.isUpperCase(known.charAt(0)) ? "An" + word : word;
    }

    /** Inserts the new key before every assignment of the known one, since only some of those may count. */
    private static Optional<String> beside(String known, String unknown, String text) {
        String name = Pattern.quote(known);
        String added = Matcher.quoteReplacement(unknown);
        String variant = text
                // an item with a name and a value, also inside a string of JSON
                .replaceAll("(?m)((?:^|\\\\n) *- )(?=name: " + name + "\\\\n)", "$1{name: " + added + ", value: x}$1")
                .replaceAll(
                        "(?m)^( *- )(?=\\{?name: " + name + "[,\\s]+value)", "$1{name: " + added + ", value: x}\n$1")
                // an item of a list of flags or variables
                .replaceAll("(?m)^( *- (?:--)?)(?=" + name + "=)", "$1" + added + "=1\n$1")
                // a flag in a command line
                .replaceAll("(?<=\\s)(?<!- )(?=--" + name + "[= ])", "--" + added + "=1 ")
                // a variable or a key on a line of its own
                .replaceAll("(?m)^( *(?:Environment=)?)(\"?)(?=" + name + "(=|: ))", "$1$2" + added + "$3x$2\n$1$2")
                // a property of XML
                .replaceAll("(?=</configuration>)", "<property><name>" + added + "</name><value>1</value></property>");
        return Optional.of(variant).filter(changed -> !changed.equals(text));
    }
}
