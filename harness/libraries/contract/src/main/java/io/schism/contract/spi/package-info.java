/** Checks an adapter against the contract of the API. */
@NullMarked
package io.schism.contract.spi;

import org.jspecify.annotations.NullMarked;
