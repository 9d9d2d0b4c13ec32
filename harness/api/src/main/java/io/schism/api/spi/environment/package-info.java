/** Provides the environments that {@code --env} selects. */
@NullMarked
package io.schism.api.spi.environment;

import org.jspecify.annotations.NullMarked;
