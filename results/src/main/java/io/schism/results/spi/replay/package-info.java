/** Records Raft events so that a page can step through them. */
@NullMarked
package io.schism.results.spi.replay;

import org.jspecify.annotations.NullMarked;
