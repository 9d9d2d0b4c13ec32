/** The service through which a module adds a value of {@code --env}. Start at {@link EnvironmentProvider}. */
@NullMarked
package io.schism.api.spi.environment;

import org.jspecify.annotations.NullMarked;
