/** The harness's client of the key-value state machine. */
@NullMarked
package io.schism.statemachine.spi;

import org.jspecify.annotations.NullMarked;
