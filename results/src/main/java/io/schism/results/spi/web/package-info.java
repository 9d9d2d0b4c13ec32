/** A web server on the loopback interface. */
@NullMarked
package io.schism.results.spi.web;

import org.jspecify.annotations.NullMarked;
