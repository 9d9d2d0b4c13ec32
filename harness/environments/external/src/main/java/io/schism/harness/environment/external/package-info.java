/** The environment of a cluster that is already running. Start at {@link ExternalProvider}. */
@NullMarked
package io.schism.harness.environment.external;

import org.jspecify.annotations.NullMarked;
