package io.schism.harness.system.kubernetes;

import io.schism.harness.environment.EnvironmentException;
import io.schism.harness.environment.ScratchFiles;
import io.schism.harness.environment.process.LineProcess;
import io.schism.harness.environment.process.Shell;
import io.schism.harness.system.AbilitySession;
import io.schism.harness.system.channel.CertificateAuthority;
import io.schism.harness.system.channel.CertificateAuthority.Identity;
import io.schism.workloads.client.Session;
import io.schism.workloads.client.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One API server, on loopback, in front of one member. When it ends, it is started again after a second, as Kubernetes does. It needs no rights, and goes
 * with its files when the harness ends, however that happens. Safe for several threads.
 */
final class ApiServer implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final String ENDED = "the API server has ended";
    /** After so many ends without an answer it is not worth waiting. */
    private static final int TRIES = 3;
    /** The shell leads a process group, so the last line ends it, the loop and the server. */
    private static final String SCRIPT = """
            folder=$1 log=$2
            shift 2
            while :; do
              "$@" </dev/null &
              echo $! >"$folder/pid"
              wait $!
              echo "%s with status $?"
              sleep 1
            done >>"$log" 2>&1 &
            while read -r line; do :; done
            rm -rf "$folder"
            kill -KILL 0
            """.formatted(ENDED);

    private final LineProcess process;
    private final Path log;
    private final Path pidFile;
    private final URI address;
    private final HttpClient http;
    private final String token = UUID.randomUUID().toString();
    private volatile boolean answered;

    /**
     * Starts it.
     *
     * @param program the {@code kube-apiserver}
     * @param member where it reaches etcd
     * @param log its output is added to this file
     * @param flags further ones
     */
    ApiServer(Path program, InetSocketAddress member, Path log, List<String> flags) {
        this.log = log;
        Shell shell = Shell.ofThisMachine();
        if (!shell.groups()) {
            throw new EnvironmentException("API servers need setsid (Debian: apt-get install util-linux)");
        }
        CertificateAuthority authority = CertificateAuthority.create();
        Identity identity = authority.issue("api-server", List.of(HOST));
        try {
            int port = freePort();
            this.address = URI.create("https://" + HOST + ":" + port);
            this.http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(authority.context(Optional.empty()))
                    .build();
            Files.createDirectories(log.getParent());
            Path folder = ScratchFiles.folder("api"); // only its owner can look into it
            this.pidFile = folder.resolve("pid");
            String certificate = Files.writeString(folder.resolve("server.pem"), identity.certificatePem())
                    .toString();
            String key = Files.writeString(folder.resolve("key.pem"), identity.keyPem())
                    .toString();
            Path tokens = Files.writeString(folder.resolve("tokens.csv"), token + ",schism,1,\"system:masters\"\n");
            List<String> command = new ArrayList<>(
                    List.of("schism-api-server", folder.toString(), log.toString(), program.toString()));
            command.addAll(List.of(
                    "--etcd-servers=http://" + member.getAddress().getHostAddress() + ":" + member.getPort(),
                    "--bind-address=" + HOST,
                    "--advertise-address=" + HOST,
                    "--secure-port=" + port,
                    "--cert-dir=" + folder,
                    "--tls-cert-file=" + certificate,
                    "--tls-private-key-file=" + key,
                    "--token-auth-file=" + tokens,
                    "--authorization-mode=AlwaysAllow",
                    "--service-account-issuer=https://schism.example",
                    "--service-account-key-file=" + certificate,
                    "--service-account-signing-key-file=" + key,
                    "--service-cluster-ip-range=10.0.0.0/24",
                    "--endpoint-reconciler-type=none",
                    "--disable-admission-plugins=ServiceAccount,NamespaceLifecycle",
                    "--profiling=false"));
            command.addAll(flags);
            ProcessBuilder builder = shell.prepare(SCRIPT, command).redirectError(ProcessBuilder.Redirect.DISCARD);
            Shell.withoutProxies(builder.environment());
            this.process = new LineProcess(builder);
        } catch (IOException e) {
            throw new EnvironmentException("cannot start " + program + " (" + e.getMessage() + ")", e);
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            return probe.getLocalPort();
        }
    }

    /** Whether it says that it is ready, which needs etcd. */
    boolean ready(Duration deadline) {
        try {
            boolean ready = calls(deadline).call("GET", "/readyz", "").status() == 200;
            answered |= ready;
            return ready;
        } catch (StoreException e) {
            return false;
        }
    }

    /** Why it will never be ready, in one line, or empty. */
    Optional<String> hopeless() {
        if (answered) {
            return Optional.empty();
        }
        try (Stream<String> lines = Files.lines(log)) {
            return lines.filter(line -> line.startsWith(ENDED)).count() < TRIES
                    ? Optional.empty()
                    : Optional.of("the API server ends again and again; " + log + " says why");
        } catch (IOException e) {
            return Optional.empty(); // there is no log yet
        }
    }

    /** The process that was started last; empty while one is being started. */
    Optional<Long> pid() {
        try {
            return Optional.of(Files.readString(pidFile).strip())
                    .filter(pid -> !pid.isEmpty())
                    .map(Long::valueOf);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    Session session(Duration deadline) {
        return new AbilitySession(() -> {}, new ApiSession(calls(deadline)));
    }

    private ApiCalls calls(Duration deadline) {
        return new ApiCalls(http, address, token, deadline);
    }

    @Override
    public void close() {
        process.end(PATIENCE);
    }
}
