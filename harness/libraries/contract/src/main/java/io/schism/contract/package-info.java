/** The result of checking an adapter against the contract of the API. */
@NullMarked
package io.schism.contract;

import org.jspecify.annotations.NullMarked;
