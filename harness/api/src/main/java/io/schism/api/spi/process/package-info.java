/** Signals the processes of nodes, and reports their exits. */
@NullMarked
package io.schism.api.spi.process;

import org.jspecify.annotations.NullMarked;
