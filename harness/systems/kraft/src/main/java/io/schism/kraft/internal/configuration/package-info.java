/** Turns the properties file of a controller into the settings of a test. */
@NullMarked
package io.schism.kraft.internal.configuration;

import org.jspecify.annotations.NullMarked;
