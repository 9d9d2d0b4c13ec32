package io.schism.etcd.internal.security;

import io.schism.api.spi.tap.PeerTls;
import io.schism.base.InputException;
import io.schism.base.spi.input.YamlText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the files that a running member uses for TLS with its peers, by etcd's documented rules. */
public final class MemberTls {
    private static final Pattern TLS_URL = Pattern.compile("https://[^,]*:(\\d{1,5})");
    private static final String AUTO_TLS = "peer-auto-tls";
    private static final Set<String> TRUE = Set.of("1", "t", "true", "y", "yes", "on");

    private MemberTls() {}

    /** Implements {@link PeerTls#peerTls}. */
    public static PeerTls.Setup of(List<String> command, Map<String, String> variables, PeerTls.NodeFiles files)
            throws IOException {
        UnaryOperator<String> flags = name -> flag(name, command, variables);
        String file = flags.apply("config-file");
        // With a configuration file, etcd ignores all flags and variables.
        UnaryOperator<String> setting = file.isEmpty() ? flags : settingsIn(file, files);
        Set<Integer> ports = TLS_URL.matcher(setting.apply("listen-peer-urls"))
                .results()
                .map(url -> Integer.valueOf(url.group(1)))
                .collect(Collectors.toSet());
        String certificate = setting.apply("peer-cert-file");
        String key = setting.apply("peer-key-file");
        if (certificate.isEmpty() && TRUE.contains(setting.apply(AUTO_TLS).toLowerCase(Locale.ROOT))) {
            String data = or(setting.apply("data-dir"), or(setting.apply("name"), "default") + ".etcd");
            certificate = data + "/fixtures/peer/cert.pem";
            key = data + "/fixtures/peer/key.pem";
        }
        return new PeerTls.Setup(
                ports,
                certificate,
                key,
                or(setting.apply("peer-client-cert-file"), certificate),
                or(setting.apply("peer-client-key-file"), key));
    }

    /** Returns the last value of a flag, or else that of its variable, or else the empty string. */
    private static String flag(String name, List<String> command, Map<String, String> variables) {
        String value =
                variables.getOrDefault("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), "");
        for (int i = 1; i < command.size(); i++) {
            String[] parts = command.get(i).split("=", 2);
            if (!parts[0].equals("-" + name) && !parts[0].equals("--" + name)) {
                continue;
            }
            if (parts.length == 2) {
                value = parts[1];
            } else if (name.equals(AUTO_TLS)) {
                value = "true";
            } else if (i + 1 < command.size()) {
                value = command.get(i + 1);
            }
        }
        return value;
    }

    private static UnaryOperator<String> settingsIn(String file, PeerTls.NodeFiles files) throws IOException {
        String text = new String(files.read(file), StandardCharsets.UTF_8);
        try {
            Object root = YamlText.load(text).stream().findFirst().orElse("");
            return name -> String.valueOf(
                    name.startsWith("peer-")
                            ? value(value(root, "peer-transport-security"), name.substring("peer-".length()))
                            : value(root, name));
        } catch (InputException e) {
            throw new IOException(file + " is not valid YAML", e);
        }
    }

    private static Object value(Object mapping, String key) {
        Object value = mapping instanceof Map<?, ?> entries ? entries.get(key) : null;
        return value == null ? "" : value;
    }

    private static String or(String value, String fallback) {
        return value.isEmpty() ? fallback : value;
    }
}
