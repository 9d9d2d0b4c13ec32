/** Writes to the terminal. */
@NullMarked
package io.schism.cli.internal.console;

import org.jspecify.annotations.NullMarked;
