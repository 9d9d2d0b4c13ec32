/** Keeps passwords and tokens out of everything that Schism stores or prints. Start at {@link Secrets}. */
@NullMarked
package io.schism.checkers.spi.secret;

import org.jspecify.annotations.NullMarked;
