package io.schism.etcd.internal.access;

import io.schism.api.environment.Environment;
import io.schism.api.spi.system.ClientAccess;
import io.schism.base.spi.secret.Secrets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import shaded.schism.io.etcd.jetcd.api.AuthenticateRequest;

/** Gives the instances of one run the access that the harness's own clients have. Thread-safe. */
public final class EtcdAccess {
    private @Nullable StandInTls standIn;

    /**
     * Implements {@link ClientAccess#grantAccess}.
     *
     * @param tls the sockets of the harness's own clients
     * @param user the login of those clients
     */
    public Optional<ClientAccess.Grant> grant(
            Environment environment,
            Optional<SSLSocketFactory> tls,
            Optional<AuthenticateRequest> user,
            Consumer<String> refusals) {
        Map<String, String> login = user.map(
                        own -> Map.of("ETCDCTL_USER", own.getName(), "ETCDCTL_PASSWORD", own.getPassword()))
                .orElse(Map.of());
        if (tls.isEmpty() && login.isEmpty()) {
            return Optional.empty();
        }
        Secrets.watch(login);
        return Optional.of(new InstanceGrant(tls.map(sockets -> standIn(sockets, environment)), login, refusals));
    }

    private synchronized StandInTls standIn(SSLSocketFactory tls, Environment environment) {
        if (standIn == null) {
            standIn = new StandInTls(
                    tls,
                    environment.nodes().stream().map(environment::clientAddress).toList());
        }
        return standIn;
    }
}
