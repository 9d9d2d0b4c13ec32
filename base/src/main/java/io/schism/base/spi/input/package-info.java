/** Reads the YAML, durations and sizes that users write, with errors that name the line. */
@NullMarked
package io.schism.base.spi.input;

import org.jspecify.annotations.NullMarked;
