/** Finds, hashes and removes files. */
@NullMarked
package io.schism.base.spi.file;

import org.jspecify.annotations.NullMarked;
