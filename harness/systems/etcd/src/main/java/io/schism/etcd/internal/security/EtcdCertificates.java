package io.schism.etcd.internal.security;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.environment.NodeConfig;
import io.schism.api.spi.system.Settings;
import io.schism.etcd.internal.security.CertificateAuthority.Identity;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.etcd.spi.settings.EtcdSettings.PeerTls;
import io.schism.etcd.spi.settings.EtcdSettings.Tls;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.netty.handler.ssl.SslContext;
import shaded.schism.io.netty.handler.ssl.SslContextBuilder;

/**
 * The TLS certificates of one run: a CA, one client certificate, and a server and a peer certificate for each member.
 * They are written to the run directory, readable only by their owner. Thread-safe.
 */
public final class EtcdCertificates {
    private static final String LOOPBACK = "127.0.0.1";

    private final CertificateAuthority authority = CertificateAuthority.create();
    private final Tls clientTls;
    private final PeerTls peerTls;

    /** The common name that members demand of their peers, if any. */
    private final Optional<String> peerName;

    private final Identity client;
    private final SslContext clientContext;

    /** Shared by all sessions, because building its key store runs PBKDF2, which is slow by design. */
    private final SSLSocketFactory socketFactory;

    private final Map<Node, List<Path>> files = new ConcurrentHashMap<>();
    private volatile @Nullable Path tlsDirectory;

    private EtcdCertificates(Settings settings) {
        clientTls = settings.get(EtcdSettings.TLS);
        peerTls = EtcdSettings.peerTls(settings);
        peerName = Optional.ofNullable(settings.all().get("etcd.peer-cert-allowed-cn"));
        // Unless members demand a host name, it has none: etcd may check it against the client's source address.
        client = authority.issue(
                "client",
                Optional.ofNullable(settings.all().get("etcd.client-cert-allowed-hostname")).stream()
                        .toList());
        clientContext = context(authority.certificate(), client);
        socketFactory = authority.context(Optional.of(client)).getSocketFactory();
    }

    /** Returns the certificates that the settings call for; empty if neither clients nor peers use TLS. */
    public static Optional<EtcdCertificates> of(Settings settings) {
        return settings.get(EtcdSettings.TLS) == Tls.NONE && EtcdSettings.peerTls(settings) == PeerTls.NONE
                ? Optional.empty()
                : Optional.of(new EtcdCertificates(settings));
    }

    /** Returns whether clients connect with TLS. */
    public boolean secureClients() {
        return clientTls != Tls.NONE;
    }

    /** Returns the TLS context for the harness's gRPC channels. */
    public SslContext clientContext() {
        return clientContext;
    }

    private static SslContext context(X509Certificate authority, Identity client) {
        return ClientTls.build(
                SslContextBuilder.forClient().trustManager(authority).keyManager(client.key(), client.certificate()));
    }

    /** Returns the socket factory for the harness's HTTPS requests. */
    public SSLSocketFactory socketFactory() {
        return socketFactory;
    }

    /** Writes the CA and client files. They also let the user inspect the cluster with {@code etcdctl}. */
    public void writeTo(Path directory) {
        Path absolute = directory.toAbsolutePath();
        write(absolute.resolve("ca.pem"), authority.certificatePem());
        write(absolute.resolve("client.pem"), client.certificatePem());
        write(absolute.resolve("client-key.pem"), client.keyPem());
        tlsDirectory = absolute;
    }

    /** Returns the certificate and key files of a member, writing them on first use. */
    public List<Path> files(NodeConfig site) {
        return files.computeIfAbsent(site.node(), node -> writeMemberFiles(site));
    }

    /** Returns the flags that configure a member with its certificates. */
    public List<String> flags(NodeConfig site) {
        List<Path> all = files(site);
        List<String> flags = new ArrayList<>();
        if (clientTls != Tls.NONE) {
            flags.add("--cert-file=" + all.get(1));
            flags.add("--key-file=" + all.get(2));
        }
        if (clientTls == Tls.MUTUAL) {
            flags.add("--trusted-ca-file=" + all.get(0));
            flags.add("--client-cert-auth");
        }
        if (peerTls == PeerTls.MUTUAL) {
            flags.add("--peer-trusted-ca-file=" + all.get(0));
            flags.add("--peer-cert-file=" + all.get(3));
            flags.add("--peer-key-file=" + all.get(4));
            flags.add("--peer-client-cert-auth");
        }
        if (peerTls == PeerTls.AUTO) {
            flags.add("--peer-auto-tls");
        }
        return flags;
    }

    private List<Path> writeMemberFiles(NodeConfig site) {
        Path directory = tlsDirectory;
        if (directory == null) {
            throw new IllegalStateException("prepare() must be called before nodes are started");
        }
        // Peers connect from the advertised address, or from loopback when proxied. Clients always connect to loopback.
        List<String> hosts = List.of(LOOPBACK, "localhost", site.advertisedHost());
        List<Path> all = new ArrayList<>(List.of(directory.resolve("ca.pem")));
        for (String role : List.of("server", "peer")) {
            String name = site.node().name() + "-" + role;
            Identity identity = authority.issue(role.equals("peer") ? peerName.orElse(name) : name, hosts);
            all.add(write(directory.resolve(name + ".pem"), identity.certificatePem()));
            all.add(write(directory.resolve(name + "-key.pem"), identity.keyPem()));
        }
        return List.copyOf(all);
    }

    /** Creates the file with owner-only permissions before writing, so that it is never readable by others. */
    static Path write(Path file, String text) {
        try {
            Path parent = file.getParent();
            if (parent != null) {
                Files.createDirectories(parent, permissions("rwx------"));
            }
            Files.createFile(file, permissions("rw-------"));
            return Files.writeString(file, text);
        } catch (FileAlreadyExistsException e) {
            throw new EnvironmentException(file + " already exists; each run needs its own directory", e);
        } catch (IOException e) {
            throw new EnvironmentException("cannot write " + file + " (" + e + "); make its directory writable", e);
        }
    }

    private static FileAttribute<?>[] permissions(String mode) {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
