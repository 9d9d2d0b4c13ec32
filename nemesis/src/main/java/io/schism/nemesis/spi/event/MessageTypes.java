package io.schism.nemesis.spi.event;

import io.schism.nemesis.control.MessageControl;
import io.schism.nemesis.plan.Parameter;
import java.util.List;
import java.util.Optional;

/** Selects Raft messages by type, in faults and in triggers. */
public final class MessageTypes {
    /** The selected types. */
    public static final Parameter<List<String>> TYPE = new Parameter<>(
            "type",
            "any",
            "the types of message",
            "any, or some of " + String.join(",", MessageControl.TYPES),
            text -> Optional.of(text.equals("any") ? MessageControl.TYPES : List.of(text.split(",", -1)))
                    .filter(MessageControl.TYPES::containsAll));

    private MessageTypes() {}

    /** Returns a phrase such as {@code vote,append messages}. */
    public static String describe(List<String> types) {
        return (types.equals(MessageControl.TYPES) ? "all" : String.join(",", types)) + " messages";
    }
}
