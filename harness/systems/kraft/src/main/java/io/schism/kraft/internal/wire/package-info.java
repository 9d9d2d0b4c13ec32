/** Turns the messages and files of KRaft (KIP-595, KIP-630, KIP-853 and KIP-996) into Raft events. */
@NullMarked
package io.schism.kraft.internal.wire;

import org.jspecify.annotations.NullMarked;
