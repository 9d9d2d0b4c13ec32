package io.schism.api.spi.application;

import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.Payload;
import io.schism.statemachine.WireFormat;
import io.schism.workloads.client.StoreException;
import java.util.Objects;
import java.util.UUID;

/**
 * The requests and responses between an {@link ApplicationSession} and a node. {@link Route#of} accepts the requests.
 */
public final class ApplicationWire {
    static final String CALL = "call";

    private ApplicationWire() {}

    /** Returns the user's bytes in a request: what goes into the log, or to the state machine's query method. */
    public static Payload payload(byte[] request) {
        return Payload.parse(
                (String) Objects.requireNonNull(WireFormat.call(request).arguments()));
    }

    /** Returns the response for a command that was committed at an index. */
    public static byte[] committed(long index, ApplicationResponse response) {
        return WireFormat.success(new ApplicationReply(response, index, index, false).toJson());
    }

    /** Returns the response for a command that the state machine rejected before it entered the log. */
    public static byte[] rejected(String message) {
        return WireFormat.failure(StoreException.Kind.CONFLICT, message);
    }

    /** Returns a short hash that identifies a command. */
    static String hash(Payload command) {
        return Long.toHexString(UUID.nameUUIDFromBytes(command.bytes()).getLeastSignificantBits());
    }
}
