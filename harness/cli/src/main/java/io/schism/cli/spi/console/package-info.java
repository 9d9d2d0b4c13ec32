/** What a module needs to add a command. */
@NullMarked
package io.schism.cli.spi.console;

import org.jspecify.annotations.NullMarked;
