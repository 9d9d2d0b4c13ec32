package io.schism.etcd.internal.access;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.system.ClientAccess;
import io.schism.etcd.internal.security.CertificateAuthority;
import io.schism.etcd.internal.security.CertificateAuthority.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Both ends of TLS between an instance and the members. Towards the members, it uses the cluster's own credentials.
 * Towards the instance, it uses certificates that stand in for them and are worthless elsewhere, so no key of the user
 * is copied, and the names of the instance's addresses verify. Immutable.
 */
final class StandInTls {
    private static final int PROBE_TIMEOUT_MILLIS = 10_000;
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final SSLSocketFactory members;
    private final SSLContext instances;
    private final Map<String, String> files = new LinkedHashMap<>();
    private final boolean mutual;

    /**
     * Learns the names of the members, and whether they ask for a client certificate, from a handshake with each.
     *
     * @throws EnvironmentException if no member completes one
     */
    StandInTls(SSLSocketFactory members, List<InetSocketAddress> addresses) {
        this.members = members;
        List<SSLSession> sessions = probe(addresses);
        Optional<X509Certificate> presented =
                Optional.ofNullable(sessions.get(0).getLocalCertificates()).map(chain -> (X509Certificate) chain[0]);
        mutual = presented.isPresent();
        CertificateAuthority authority = CertificateAuthority.create();
        Identity client = authority.issue("client", List.of());
        try {
            List<String> names = new ArrayList<>(List.of("127.0.0.1", "localhost", ClientAccess.GATEWAY));
            for (SSLSession session : sessions) {
                names.addAll(namesOf((X509Certificate) session.getPeerCertificates()[0]));
            }
            instances = context(authority.issue("etcd", names), new KnownClients(client.certificate(), presented));
            // A member's chain follows the authority, so that an instance can tell what that stands in for.
            files.put(
                    "ETCDCTL_CACERT",
                    Stream.of(sessions.get(0).getPeerCertificates())
                            .map(link -> new Identity((X509Certificate) link, client.key()).certificatePem())
                            .collect(Collectors.joining("", authority.certificatePem(), "")));
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("cannot initialize TLS on this JVM: " + e.getMessage(), e);
        }
        if (mutual) {
            files.put("ETCDCTL_CERT", client.certificatePem());
            files.put("ETCDCTL_KEY", client.keyPem());
        }
    }

    private List<SSLSession> probe(List<InetSocketAddress> addresses) {
        List<SSLSession> sessions = new ArrayList<>();
        String failure = "";
        for (InetSocketAddress address : addresses) {
            try (Socket socket = new Socket()) {
                socket.connect(address, PROBE_TIMEOUT_MILLIS);
                socket.setSoTimeout(PROBE_TIMEOUT_MILLIS);
                sessions.add(dial(socket, List.of("h2")).getSession());
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
        }
        if (sessions.isEmpty()) {
            throw new EnvironmentException(
                    "no member completed a TLS handshake (" + failure + "); add the instance while a member is up");
        }
        return sessions;
    }

    private static List<String> namesOf(X509Certificate member) throws CertificateException {
        return Objects.requireNonNullElse(member.getSubjectAlternativeNames(), List.<List<?>>of()).stream()
                .filter(name -> name.get(0).equals(DNS_NAME) || name.get(0).equals(IP_ADDRESS))
                .map(name -> String.valueOf(name.get(1)))
                .toList();
    }

    private static SSLContext context(Identity server, TrustManager clients)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setKeyEntry("server", server.key(), new char[0], new Certificate[] {server.certificate()});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {clients}, null);
        return context;
    }

    /** Returns the PEM text of each file that an instance needs, by the variable that names it. */
    Map<String, String> files() {
        return Map.copyOf(files);
    }

    /** Performs the handshake with a member, and offers it some application protocols. */
    SSLSocket dial(Socket member, List<String> protocols) throws IOException {
        SSLSocket socket = (SSLSocket)
                members.createSocket(member, member.getInetAddress().getHostAddress(), member.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(protocols.toArray(String[]::new));
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    /** Wraps an instance's connection, without starting the handshake. */
    SSLSocket accept(Socket instance) throws IOException {
        SSLSocket socket = (SSLSocket) instances.getSocketFactory().createSocket(instance, null, true);
        socket.setNeedClientAuth(mutual);
        return socket;
    }

    /** Any other certificate would borrow the identity, and so the permissions, of the one that the members see. */
    private record KnownClients(X509Certificate standIn, Optional<X509Certificate> original)
            implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (!chain[0].equals(standIn) && !original.equals(Optional.of(chain[0]))) {
                throw new CertificateException("it presented the certificate of " + chain[0].getSubjectX500Principal()
                        + ", which is not the test's");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("only clients are expected");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
