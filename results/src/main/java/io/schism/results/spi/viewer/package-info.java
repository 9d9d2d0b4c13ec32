/** Records Raft events so that the viewer can step through them, on the live page and in reports. */
@NullMarked
package io.schism.results.spi.viewer;

import org.jspecify.annotations.NullMarked;
