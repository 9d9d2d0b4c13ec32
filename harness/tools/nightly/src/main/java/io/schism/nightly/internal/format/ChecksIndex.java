package io.schism.nightly.internal.format;

import java.util.List;

/** The content of {@code .index/checks.jsonl}: the kinds of check that a campaign had. */
public record ChecksIndex(List<Check> checks) {
    /** Raise it when a key changes. An index needs no migration, because another build of Schism rebuilds it. */
    public static final int VERSION = 1;

    /**
     * A kind of check on a series of targets.
     *
     * @param despite the obstacles to it that the plan has named
     */
    public record Check(String series, String id, List<String> despite) {}
}
