/** Runs several checkers as one, and measures a check against its budget. */
@NullMarked
package io.schism.checkers.spi.check;

import org.jspecify.annotations.NullMarked;
