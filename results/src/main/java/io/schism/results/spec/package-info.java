/** A test as a value: its keys, and its YAML file. Start with {@link io.schism.results.spec.TestSpec}. */
@NullMarked
package io.schism.results.spec;

import org.jspecify.annotations.NullMarked;
