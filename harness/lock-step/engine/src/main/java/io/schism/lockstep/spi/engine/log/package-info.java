/** What happens in an episode, step by step. */
@NullMarked
package io.schism.lockstep.spi.engine.log;

import org.jspecify.annotations.NullMarked;
