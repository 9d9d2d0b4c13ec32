/** A test as a value: its keys, and its YAML file. Start with {@link io.schism.results.spi.spec.TestSpec}. */
@NullMarked
package io.schism.results.spi.spec;

import org.jspecify.annotations.NullMarked;
