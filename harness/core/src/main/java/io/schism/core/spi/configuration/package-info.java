/**
 * Reads the configuration of the user's servers in full, or declines it. Parsers turn a file into sections of keys and
 * values, and {@link io.schism.core.spi.configuration.Configuration} decides what these say about the timeouts.
 */
@NullMarked
package io.schism.core.spi.configuration;

import org.jspecify.annotations.NullMarked;
