/** Details of a transactional verdict that reports and the command line show. */
@NullMarked
package io.schism.checkers.spi.txn;

import org.jspecify.annotations.NullMarked;
