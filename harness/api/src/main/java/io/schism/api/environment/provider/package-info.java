/**
 * Lets a system or a cluster supply its own environment, which replaces {@code --env}. Start at
 * {@link io.schism.api.environment.provider.OwnEnvironment}.
 */
@NullMarked
package io.schism.api.environment.provider;

import org.jspecify.annotations.NullMarked;
