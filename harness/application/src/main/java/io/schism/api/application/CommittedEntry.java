package io.schism.api.application;

import java.util.Optional;

/**
 * A committed log entry. Immutable.
 *
 * @param data all that a follower receives for a command, in an encoding of the {@link RaftLibrary}; empty for an entry
 *     of the library itself, such as the first one of a term
 */
public record CommittedEntry(long term, long index, Optional<Payload> data) {}
