/** Imports the reports of etcd's robustness tests. */
@NullMarked
package io.schism.etcd.internal.report;

import org.jspecify.annotations.NullMarked;
