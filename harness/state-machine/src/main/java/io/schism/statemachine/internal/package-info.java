/** The framing of messages on a TCP connection. */
@NullMarked
package io.schism.statemachine.internal;

import org.jspecify.annotations.NullMarked;
