/** Compares the states of replicas. */
@NullMarked
package io.schism.checkers.spi.replica;

import org.jspecify.annotations.NullMarked;
