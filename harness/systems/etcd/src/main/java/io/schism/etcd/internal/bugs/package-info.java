/** The known bugs of etcd, jetcd and compatible servers, and their symptoms. */
@NullMarked
package io.schism.etcd.internal.bugs;

import org.jspecify.annotations.NullMarked;
