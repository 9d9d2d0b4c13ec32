/** Finds, downloads and loads the jars of the Kafka release under test. */
@NullMarked
package io.schism.kraft.internal.release;

import org.jspecify.annotations.NullMarked;
