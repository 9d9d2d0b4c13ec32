/** Formats numbers for people, and converts records to and from JSON values. */
@NullMarked
package io.schism.checkers.spi;

import org.jspecify.annotations.NullMarked;
