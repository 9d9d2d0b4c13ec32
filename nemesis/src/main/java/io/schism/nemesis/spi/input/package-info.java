/** Reads the YAML that users write, such as plans, scenarios and tests, with errors that name the line. */
@NullMarked
package io.schism.nemesis.spi.input;

import org.jspecify.annotations.NullMarked;
