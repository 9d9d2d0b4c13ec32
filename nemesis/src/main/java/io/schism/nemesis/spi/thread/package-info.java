/** Background threads and tasks. */
@NullMarked
package io.schism.nemesis.spi.thread;

import org.jspecify.annotations.NullMarked;
