package io.schism.tune.internal.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.base.InputException;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** The credentials, headers and certificate authority with which to reach a store of metrics. Immutable. */
final class PrometheusAccess {
    static final String TOKEN = "PROMETHEUS_TOKEN";
    static final String HEADERS = "PROMETHEUS_HEADERS";
    static final String CA_FILE = "PROMETHEUS_CA_FILE";

    private static final Pattern HEADER = Pattern.compile("([\\w-]++) *+: *+(\\p{Print}++)");

    private final Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<String> secrets = new ArrayList<>();
    private final Optional<SSLSocketFactory> sockets;

    /**
     * Reads the environment variables.
     *
     * @param login {@code user:password} from the URL, which replaces any other authorization
     * @throws IOException if a variable is malformed; the message does not quote a secret
     */
    PrometheusAccess(Optional<String> login, Map<String, String> environment) throws IOException {
        String token = environment.getOrDefault(TOKEN, "").replaceAll("\\s", "");
        if (!token.isEmpty()) {
            headers.put("Authorization", "Bearer " + token);
        }
        for (String line : environment.getOrDefault(HEADERS, "").lines().toList()) {
            Matcher header = HEADER.matcher(line.strip());
            if (header.matches()) {
                headers.put(header.group(1), header.group(2));
            } else if (!line.isBlank()) {
                throw new IOException(HEADERS + " must have one header per line, such as 'X-Scope-OrgID: TENANT'");
            }
        }
        login.map(PrometheusAccess::percentDecoded).ifPresent(decoded -> {
            headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(decoded.getBytes(UTF_8)));
            secrets.add(decoded.substring(decoded.indexOf(':') + 1));
        });
        headers.values().forEach(value -> secrets.add(value.replaceFirst("(?i)^(?:Basic|Bearer) ", "")));
        secrets.removeIf(String::isEmpty);
        secrets.sort(Comparator.comparing(String::length).reversed());
        String authority = environment.getOrDefault(CA_FILE, "");
        sockets = authority.isEmpty() ? Optional.empty() : Optional.of(trusting(Path.of(authority)));
    }

    /** Decodes as curl does: a plus sign, and a percent sign that starts no escape, stand for themselves. */
    private static String percentDecoded(String text) {
        return URLDecoder.decode(text.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B"), UTF_8);
    }

    private static SSLSocketFactory trusting(Path file) throws IOException {
        try {
            KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
            authorities.load(null, null);
            for (Certificate certificate : CertificateFactory.getInstance("X.509")
                    .generateCertificates(
                            new ByteArrayInputStream(TextFiles.read(file).getBytes(UTF_8)))) {
                authorities.setCertificateEntry("authority-" + authorities.size(), certificate);
            }
            if (authorities.size() == 0) {
                throw new CertificateException("the file is empty");
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (InputException e) {
            throw new IOException(CA_FILE + ": " + e.getMessage(), e);
        } catch (GeneralSecurityException e) {
            throw new IOException(CA_FILE + " (" + file + ") has no certificate; name the authority's PEM file", e);
        }
    }

    void applyTo(HttpURLConnection connection) {
        headers.forEach(connection::setRequestProperty);
        if (connection instanceof HttpsURLConnection secure) {
            sockets.ifPresent(secure::setSSLSocketFactory);
        }
    }

    /** Removes the password and the values of the headers from a server's text. */
    String mask(String text) {
        String masked = text;
        for (String secret : secrets) {
            masked = Secrets.hide(secret, masked);
        }
        return masked;
    }
}
