/** Runs a Ratis state machine without a server. */
@NullMarked
package io.schism.ratis.internal.standalone;

import org.jspecify.annotations.NullMarked;
