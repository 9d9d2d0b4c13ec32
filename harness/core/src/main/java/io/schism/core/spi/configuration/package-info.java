/**
 * Reads the configuration of the user's servers in full, or declines it. Parsers turn a file into sections of keys and
 * values, and {@link io.schism.core.spi.configuration.Configuration} decides what these say about the timeouts.
 * {@link io.schism.core.spi.configuration.FromFile} turns them into a test.
 */
@NullMarked
package io.schism.core.spi.configuration;

import org.jspecify.annotations.NullMarked;
