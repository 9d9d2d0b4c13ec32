/** What a module needs to add a command and to write to the terminal. */
@NullMarked
package io.schism.cli.spi.console;

import org.jspecify.annotations.NullMarked;
