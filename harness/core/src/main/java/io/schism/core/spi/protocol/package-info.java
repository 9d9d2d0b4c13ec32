/** What real-time and lock-step runs share to build a Raft trace. */
@NullMarked
package io.schism.core.spi.protocol;

import org.jspecify.annotations.NullMarked;
