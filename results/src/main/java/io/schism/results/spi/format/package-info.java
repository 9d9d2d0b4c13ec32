/**
 * What is on disk: the versioned records of a run directory, and the migrations of older files. In every {@code format}
 * package, a record consists of the JDK's types and other such records, and only {@code format} and {@code store}
 * packages use it. The rest of the program can therefore change without changing a file.
 */
@NullMarked
package io.schism.results.spi.format;

import org.jspecify.annotations.NullMarked;
