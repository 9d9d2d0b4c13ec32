/** Tests your own state machine on Apache Ratis. Start at {@link Ratis}. */
@NullMarked
package io.schism.ratis;

import org.jspecify.annotations.NullMarked;
