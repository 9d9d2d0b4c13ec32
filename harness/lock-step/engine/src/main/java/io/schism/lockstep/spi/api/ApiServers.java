package io.schism.lockstep.spi.api;

import io.schism.checkers.UsageException;
import io.schism.lockstep.LockStep;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Servers that describe their own API and settings. Their driver is a {@link SteppedApi}. */
public interface ApiServers extends LockStep.Servers {
    /**
     * The documented way to enable authentication.
     *
     * @param user an ordinary user with a role
     * @param calls the arguments of the steps that create both users and enable authentication
     */
    record Authentication(String administrator, String user, List<String> calls) {}

    /** The episodes in which a correct server passes with a setting. */
    enum Fit {
        /** Clients cannot notice its last value. Programs may have the others too. */
        ANY_EPISODE,
        /** It may restrict clients, or the servers may reject it. */
        PROGRAM,
        /** It also makes a member act without its peers, so the cluster must have no other. */
        LONE_PROGRAM
    }

    /** Returns the methods that can be called; none if this build does not say, as a script does not. */
    ApiSchema api();

    /**
     * Checks the request of a {@code call} step, which is a JSON object, for a method of the {@link #api}.
     *
     * @throws UsageException if it cannot be sent; the message is one line
     */
    void checkCall(String method, String request);

    /** Returns these servers with a client that knows only the API of another build, and ignores newer fields. */
    ApiServers withApiOf(ApiServers reference);

    /**
     * Returns values to try for the settings that the build itself documents, by the names of {@code --set}. It leaves
     * out the settings that these servers already have. None may lead to a file or a host.
     */
    Map<String, List<String>> documentedSettings();

    /** Returns the episodes that may have a documented setting. */
    Fit fitOf(String setting);

    /** Returns how an API program enables authentication; empty if it is on from the start. */
    Optional<Authentication> authentication();
}
