/** What the harness and the nemesis share about a run: its coverage, and nodes that refuse to start. */
@NullMarked
package io.schism.nemesis.spi;

import org.jspecify.annotations.NullMarked;
