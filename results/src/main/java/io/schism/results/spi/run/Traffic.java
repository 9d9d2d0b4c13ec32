package io.schism.results.spi.run;

import java.util.List;

/**
 * The recorded messages between nodes, for systems whose messages the harness routes. Immutable.
 *
 * @param all the total number of messages in the run
 * @param messages a contiguous range of messages around the time of interest, which the report draws, in send order
 */
public record Traffic(long all, List<Message> messages) {
    /** No recorded messages. */
    public static final Traffic NONE = new Traffic(0, List.of());

    public Traffic {
        messages = List.copyOf(messages);
    }

    /**
     * One message. Times are in nanoseconds since the start of the run.
     *
     * @param to the destination node or service
     * @param arrived the arrival time, or -1 if the message was lost
     * @param lost a one-word reason for the loss; empty if the message arrived
     * @param body the payload as JSON
     */
    public record Message(String from, String to, long sent, long arrived, String lost, String body) {}
}
