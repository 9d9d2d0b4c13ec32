package io.schism.results.spi.result;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A whole kind of check, which a machine or a target can rule out. The first line of a result then names it. */
public enum CheckKind {
    PROCESS_FAULTS("process faults"),
    NETWORK_FAULTS("network faults"),
    DISK_FAULTS("disk faults"),
    CLOCK_FAULTS("clock faults"),
    MESSAGE_FAULTS("message faults"),
    RAFT_RULES("Raft's rules"),
    LOCK_STEP("lock-step");

    private final String label;

    CheckKind(String label) {
        this.label = label;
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
