/**
 * The service through which a module adds a value of {@code --env}. Start at {@link EnvironmentProvider}.
 */
@NullMarked
package io.schism.api.environment.provider;

import io.schism.api.spi.environment.EnvironmentProvider;
import org.jspecify.annotations.NullMarked;
