/** Runs a SOFAJRaft state machine without a server, in lock-step and in real time. */
@NullMarked
package io.schism.sofajraft.internal;

import org.jspecify.annotations.NullMarked;
