/** Keeps passwords and tokens out of everything that Schism stores or prints. Start at {@link Secrets}. */
@NullMarked
package io.schism.base.spi.secret;

import org.jspecify.annotations.NullMarked;
