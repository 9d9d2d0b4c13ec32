package io.schism.api.spi.system;

import io.schism.api.environment.Environment;
import io.schism.api.spi.relay.TcpRelay;
import io.schism.api.system.Database;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** A {@link Database} whose clients may need certificates or a user, and which gives those to the user's application. */
public interface ClientAccess {
    /** The host name under which an instance in a container reaches its addresses. */
    String GATEWAY = "schism-gateway";

    /**
     * Grants one instance of the application access to a running cluster. Empty if clients need no credentials.
     *
     * @param refusals receives a clause whenever the instance is turned away, such as {@code was refused by ...}
     */
    Optional<Grant> grantAccess(Environment environment, Consumer<String> refusals);

    /** Returns a prefix of keys that the clients' user may read and write, if it may be confined to some. */
    Optional<String> keyPrefix();

    /** The credentials of one instance, and the ports that accept them. Thread-safe. */
    interface Grant extends AutoCloseable {
        /** Opens a loopback port that leads to a node's client address. The tap sees the requests in plain text. */
        InetSocketAddress open(InetSocketAddress node, TcpRelay.Tap requests);

        /**
         * Returns the environment variables that the system's own tools would need.
         *
         * @param addresses the {@code host:port} at which the instance reaches each opened port
         */
        Map<String, String> variables(List<String> addresses);

        /** Returns the files that the variables name. */
        List<Path> files();

        /** Closes the ports and removes the files. */
        @Override
        void close();
    }
}
