/** Reads, writes and removes files. */
@NullMarked
package io.schism.results.spi.file;

import org.jspecify.annotations.NullMarked;
