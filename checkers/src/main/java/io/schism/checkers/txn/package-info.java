/**
 * Transaction isolation checkers. {@link io.schism.checkers.txn.ListAppend} and
 * {@link io.schism.checkers.txn.RwRegister} infer the dependencies between transactions, search them for cycles, and
 * report anomalies under the names used by Adya (1999) and Elle.
 */
@NullMarked
package io.schism.checkers.txn;

import org.jspecify.annotations.NullMarked;
