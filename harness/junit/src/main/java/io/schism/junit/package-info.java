/** JUnit integration: use {@link io.schism.junit.ConsistencyTest} to run consistency tests against your own system. */
@NullMarked
package io.schism.junit;

import org.jspecify.annotations.NullMarked;
