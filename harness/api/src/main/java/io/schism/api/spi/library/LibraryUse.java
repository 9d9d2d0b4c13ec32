package io.schism.api.spi.library;

/** A feature of Schism that needs a {@link UserLibrary}. */
public enum LibraryUse {
    STANDALONE("standalone", "tests without a cluster"),
    LOCK_STEP("lock-step", "lock-step"),
    REAL_TIME("real-time", "real-time tests"),
    ANNOTATIONS("annotations", "Schism's annotations"),
    CONTAINERS("containers", "tests in containers");

    private final String id;
    private final String label;

    LibraryUse(String id, String label) {
        this.id = id;
        this.label = label;
    }

    /** Returns the key of this use in a library's declaration. */
    String id() {
        return id;
    }

    /** Returns the name of this use in messages and documentation. */
    public String label() {
        return label;
    }
}
