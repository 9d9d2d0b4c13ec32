package io.schism.results.spi.result;

import io.schism.checkers.history.Effect;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A whole kind of check, which a machine or a target can rule out. The first line of a result then names it. */
public enum CheckKind {
    PROCESS_FAULTS("process faults", "kill"),
    NETWORK_FAULTS("network faults", "partition"),
    DISK_FAULTS("disk faults", "power"),
    CLOCK_FAULTS("clock faults", "clock"),
    MESSAGE_FAULTS("message faults", "message"),
    RAFT_RULES("Raft's rules", ""),
    LOCK_STEP("lock-step", "");

    private final String label;
    private final String typicalFault;

    CheckKind(String label, String typicalFault) {
        this.label = label;
        this.typicalFault = typicalFault;
    }

    /** Returns the fault that a cluster must support to have this kind; empty if it is no kind of faults. */
    public Optional<String> typicalFault() {
        return Optional.of(typicalFault).filter(family -> !family.isEmpty());
    }

    /** Returns the kind to which a fault with these effects belongs, if there is one. */
    public static Optional<CheckKind> of(List<Effect> effects) {
        return Effect.principal(effects).map(effect -> switch (effect) {
            case KILLS, RESTARTS, SUSPENDS -> PROCESS_FAULTS;
            case CUTS_LINKS, DISTURBS_LINKS, IMPAIRS_PACKETS -> NETWORK_FAULTS;
            case LOSES_UNSYNCED, FAILS_IO, STALLS_DISK -> DISK_FAULTS;
            case SKEWS_CLOCK -> CLOCK_FAULTS;
            case INTERCEPTS_MESSAGES -> MESSAGE_FAULTS;
            default -> null;
        });
    }

    /** Returns the id in files and in {@code waive}, such as {@code disk-faults}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the name for people. */
    public String label() {
        return label;
    }

    /** Returns the kind with this id, if there is one. */
    public static Optional<CheckKind> withId(String id) {
        return Arrays.stream(values()).filter(kind -> kind.id().equals(id)).findFirst();
    }
}
