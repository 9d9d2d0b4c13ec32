/** Background threads, deadlines and sleeping. */
@NullMarked
package io.schism.base.spi.thread;

import org.jspecify.annotations.NullMarked;
