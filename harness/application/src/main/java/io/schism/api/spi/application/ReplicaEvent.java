package io.schism.api.spi.application;

import io.schism.api.application.ApplicationResponse;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.Payload;
import io.schism.api.application.StateFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What an {@link ApplicationRecorder} has seen on its node. Immutable. */
public sealed interface ReplicaEvent {
    /** The function of the history's operations whose result is a {@linkplain #toJson(List) list of events}. */
    String OBSERVE = "fetch-events";

    /** Returns the log index that the event concerns. */
    long index();

    /** Returns the event as a JSON list that starts with its kind. */
    List<Object> toJson();

    /** Returns the value of a successful {@link #OBSERVE} operation. */
    static List<List<Object>> toJson(List<ReplicaEvent> events) {
        return events.stream().map(event -> event.toJson()).toList();
    }

    /** Parses the result of {@link #toJson(List)}. Throws a runtime exception for any other value. */
    static List<ReplicaEvent> fromJson(@Nullable Object json) {
        return ((List<?>) Objects.requireNonNull(json))
                .stream().map(event -> parse((List<?>) event)).toList();
    }

    private static ReplicaEvent parse(List<?> json) {
        long index = (Long) json.get(1);
        return switch ((String) json.get(0)) {
            case "restored" -> new Restored(index, (Boolean) json.get(2));
            case "entry" ->
                new EntryDelivered(
                        (Long) json.get(2),
                        new CommittedEntry(
                                (Long) json.get(3), index, optional(json, 4).map(Payload::parse)),
                        optional(json, 5));
            case "reached" -> new IndexReached((Long) json.get(2), index);
            case "response" ->
                new Responded(
                        index, new ApplicationResponse((Boolean) json.get(2), Payload.parse((String) json.get(3))));
            case "state" -> new StateCaptured(index, StateFields.fromJson(json.get(2)));
            case "violation" -> new ContractBroken(index, (String) json.get(2), (String) json.get(3));
            case "disturbed" ->
                new Disturbed(
                        index,
                        Disturbance.valueOf((String) json.get(2)),
                        ((List<?>) json.get(3)).stream().map(String.class::cast).toList());
            case "unrecorded" -> new Unrecorded(index, (String) json.get(2));
            default -> throw new IllegalArgumentException("unknown event " + json.get(0));
        };
    }

    private static Optional<String> optional(List<?> json, int position) {
        return position < json.size() ? Optional.of((String) json.get(position)) : Optional.empty();
    }

    /**
     * The state machine claims to hold the log up to an index.
     *
     * @param installed whether a running instance loaded a snapshot; otherwise, a new instance started
     */
    record Restored(long index, boolean installed) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of("restored", index, installed);
        }
    }

    /**
     * The library hands a committed entry to the state machine.
     *
     * @param previous the node's index before this entry; no command lies between the two
     * @param command a hash of the client's command, if the node knows it
     */
    record EntryDelivered(long previous, CommittedEntry entry, Optional<String> command) implements ReplicaEvent {
        @Override
        public long index() {
            return entry.index();
        }

        @Override
        public List<Object> toJson() {
            List<Object> json = new ArrayList<>(List.of("entry", entry.index(), previous, entry.term()));
            entry.data().ifPresent(data -> {
                json.add(data.toString());
                command.ifPresent(json::add);
            });
            return json;
        }
    }

    /** The log has no command after {@code previous}, up to and including {@code index}. */
    record IndexReached(long previous, long index) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of("reached", index, previous);
        }
    }

    /** The state machine returned a response for the command at an index. */
    record Responded(long index, ApplicationResponse response) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of(
                    "response", index, response.error(), response.payload().toString());
        }
    }

    /** The state after an index, while no command was in progress. */
    record StateCaptured(long index, StateFields state) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of("state", index, state.toJson());
        }
    }

    /** The state machine broke a {@linkplain ContractViolation rule of its library}. */
    record ContractBroken(long index, String rule, String message) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of("violation", index, rule, message);
        }
    }

    /** What a library can do that makes a correct state machine fail. */
    enum Disturbance {
        /** It installed a snapshot while the state machine was loading or taking another. */
        OVERLAPPING_INSTALL,
        /** It delivered an entry with a lower term than the previous one, or without a higher index. */
        OUT_OF_ORDER_DELIVERY
    }

    /**
     * The library has disturbed the state machine.
     *
     * @param rules the rules that a correct state machine may break as a result
     */
    record Disturbed(long index, Disturbance cause, List<String> rules) implements ReplicaEvent {
        public Disturbed {
            rules = List.copyOf(rules);
        }

        @Override
        public List<Object> toJson() {
            return List.of("disturbed", index, cause.name(), rules);
        }
    }

    /** Something could not be recorded, so the verdict cannot be valid. */
    record Unrecorded(long index, String reason) implements ReplicaEvent {
        @Override
        public List<Object> toJson() {
            return List.of("unrecorded", index, reason);
        }
    }
}
