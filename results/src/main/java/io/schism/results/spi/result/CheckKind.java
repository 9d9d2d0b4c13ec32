package io.schism.results.spi.result;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A whole kind of check, which a machine or a target can rule out. The first line of a result then names it. */
public enum CheckKind {
    PROCESS_FAULTS("process faults", "kill", "pause", "terminate", "restart", "freeze"),
    NETWORK_FAULTS("network faults", "partition", "packet", "reset", "lag"),
    DISK_FAULTS("disk faults", "power", "disk"),
    CLOCK_FAULTS("clock faults", "clock"),
    MESSAGE_FAULTS("message faults", "message"),
    RAFT_RULES("Raft's rules"),
    LOCK_STEP("lock-step");

    private final String label;

    @SuppressWarnings("ImmutableEnumChecker") // an immutable list
    private final List<String> families;

    CheckKind(String label, String... families) {
        this.label = label;
        this.families = List.of(families);
    }

    /** Returns its families of faults, if any. A cluster that cannot take the first lacks the kind. */
    public List<String> families() {
        return families;
    }

    /** Returns the kind to which a family of faults belongs, if there is one. */
    public static Optional<CheckKind> ofFamily(String family) {
        return Arrays.stream(values())
                .filter(kind -> kind.families.contains(family))
                .findFirst();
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
