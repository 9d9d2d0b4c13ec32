/**
 * Tests for your own state machine on a Raft library. Start at {@link Application}; to add a library, see {@link
 * RaftLibrary}.
 */
@NullMarked
package io.schism.api.application;

import org.jspecify.annotations.NullMarked;
